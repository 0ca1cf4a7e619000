package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.bus.NodeBus;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.ConnectionSource;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.inject.Named;

/** Provides what the store and the control plane use of the bus: connections to its accounts, and hints to peers. */
@Module
final class BusModule {
    static final String CONTROL = "control";
    static final String HISTORY = "history";

    private BusModule() {}

    @Provides
    @Named(CONTROL)
    static ConnectionSource controlAccount(NodeBus bus) {
        return bus.child()::controlConnection;
    }

    @Provides
    @Named(HISTORY)
    static ConnectionSource historyAccount(NodeBus bus) {
        return bus.child()::historyConnection;
    }

    @Provides
    static Consumer<Set<Endpoint>> hints(NodeBus bus) {
        return bus::hint;
    }

    @Provides
    static BiConsumer<RoomId, Set<Endpoint>> roomHints(NodeBus bus) {
        return bus::hint;
    }
}
