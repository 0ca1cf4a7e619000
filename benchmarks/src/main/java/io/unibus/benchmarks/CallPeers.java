package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** A caller and a worker in one encrypted room, and two bare connections to the same servers. The creator closes it. */
final class CallPeers implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 30;

    final UnibusClient callerClient;
    final UnibusClient workerClient;
    final BusRoom caller;
    final BusRoom worker;
    final Connection bareCaller;
    final Connection bareWorker;

    CallPeers(URI callerNode, URI workerNode) throws IOException, InterruptedException {
        AtomicReference<String> callerBus = new AtomicReference<>("");
        AtomicReference<String> workerBus = new AtomicReference<>("");
        this.callerClient = connect(callerNode, callerBus);
        UnibusClient other = connect(workerNode, workerBus);
        for (int attempt = 1;
                !callerNode.equals(workerNode) && Objects.equals(workerBus.get(), callerBus.get());
                attempt++) {
            if (attempt == MAX_ATTEMPTS) { // a client chooses its server at random
                throw new IOException("both peers keep connecting to " + callerBus);
            }
            other.close();
            other = connect(workerNode, workerBus);
        }
        this.workerClient = other;
        this.caller = callerClient.createRoom();
        caller.invite(workerClient.endpoint());
        this.worker = workerClient.room(caller.id());
        this.bareCaller = Nats.connect(Options.builder()
                .server(callerBus.get())
                .dontForceFlushOnRequest()
                .build());
        this.bareWorker = Nats.connect(workerBus.get());
    }

    private static UnibusClient connect(URI node, AtomicReference<String> bus) {
        return UnibusClient.builder(node)
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        bus.set(server);
                    }
                })
                .connect();
    }

    @Override
    public void close() {
        callerClient.close();
        workerClient.close();
        try {
            bareCaller.close();
            bareWorker.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
