package io.unibus.cluster.failover;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A worker whose main method returns without {@code run()}, and whose listener waits for a receipt. Takes a URL and a seed file. */
final class BareWorker {
    private BareWorker() {}

    public static void main(String[] arguments) {
        CompletableFuture<BusRoom> opened = new CompletableFuture<>();
        UnibusClient bus = UnibusClient.builder(URI.create(arguments[0]))
                .identity(Path.of(arguments[1]))
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        if (opened.isDone()) {
                            opened.join().publish("back").join();
                            System.out.println("announced");
                        }
                    }
                })
                .connect();
        opened.complete(bus.room("chat"));
        bus.room("jobs").jobs().work("echo", job -> {
            if (job.text().equals("bad")) {
                throw new IllegalStateException("no such customer");
            }
            job.reply(job.text());
        });
    }
}
