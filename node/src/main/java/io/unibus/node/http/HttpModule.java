package io.unibus.node.http;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.activity.ActivityRecorder;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.host.HostToken;
import io.unibus.node.http.bus.BusUpgrade;
import io.unibus.node.http.bus.SpliceBudget;
import io.unibus.node.http.routes.ApiRoutes;
import io.unibus.node.http.routes.HttpMetrics;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.node.tls.NodeTls;
import io.unibus.protocol.Generation;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.function.LongSupplier;
import javax.inject.Singleton;

/** Provides the HTTP server with the addresses and limits of the node. */
@Module
public final class HttpModule {
    private HttpModule() {}

    @Provides
    @Singleton
    static HttpServer httpServer(NodeConfig config, NodeTls tls, RequestDispatcher dispatcher) {
        return new HttpServer(
                config.http(), config.httpNames(), config.admin(), tls.serverContext(), dispatcher, HttpLimits.DEFAULT);
    }

    @Provides
    @Singleton
    static HostToken hostToken(SecureRandom random) {
        return HostToken.generate(random);
    }

    @Provides
    @Singleton
    static ActivityRecorder activity(
            NodeBus bus,
            HttpMetrics metrics,
            DenialCounter denials,
            NodeConfig config,
            InstantSource clock,
            LongSupplier nanoTime) {
        return new ActivityRecorder(bus, metrics.totals(), denials, config.busAuth(), clock, nanoTime);
    }

    @Provides
    static RequestDispatcher dispatcher(
            ApiRoutes routes,
            NodeBus bus,
            HttpMetrics metrics,
            LongSupplier nanoTime,
            InstantSource wallClock,
            NodeConfig config) {
        String installation = bus.child().installation();
        BusUpgrade upgrade = new BusUpgrade(bus, config, new SpliceBudget(), HttpLimits.DEFAULT);
        return new RequestDispatcher(
                routes,
                () -> new Generation(installation, routes.generation()),
                upgrade,
                metrics,
                nanoTime,
                wallClock,
                HttpLimits.DEFAULT,
                maxReadAge(config));
    }

    /**
     * Returns the age at which the answer to a read is too old. In a cluster, other nodes can have changed the data
     * meanwhile, for instance while this process was paused or its machine suspended.
     */
    private static Duration maxReadAge(NodeConfig config) {
        return config.store() == StoreKind.KV ? config.opTimeout() : ChronoUnit.FOREVER.getDuration();
    }
}
