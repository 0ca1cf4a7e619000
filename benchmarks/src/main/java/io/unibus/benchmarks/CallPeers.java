package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** A caller and a worker in one encrypted room, and two bare connections to the same servers. The creator closes it. */
final class CallPeers implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 30;

    final BusAdmin admin;
    final UnibusClient callerClient;
    final UnibusClient workerClient;
    final BusRoom caller;
    final BusRoom worker;
    final Connection bareCaller;
    final Connection bareWorker;

    CallPeers(BusAdmin admin, URI workerNode) throws IOException, InterruptedException {
        this.admin = admin;
        URI callerNode = admin.url();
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
        this.bareCaller = admin.connectBare(String.valueOf(callerBus.get()));
        this.bareWorker = admin.connectBare(String.valueOf(workerBus.get()));
    }

    private UnibusClient connect(URI node, AtomicReference<String> bus) {
        return admin.client(node, admin.newUser())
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
