package io.unibus.cluster.failover;

import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** A peer with a very long drain, whose listener ends the process at an outage. Takes a URL and a seed file. */
final class ExitingPeer {
    static final int EXIT_CODE = 3;

    private ExitingPeer() {}

    public static void main(String[] arguments) {
        UnibusClient bus = UnibusClient.builder(URI.create(arguments[0]))
                .identity(Path.of(arguments[1]))
                .drainOnClose(Duration.ofMinutes(30))
                .listener(new ClientListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        System.exit(EXIT_CODE);
                    }
                })
                .connect();
        Runtime.getRuntime().addShutdownHook(new Thread(bus::close));
        System.out.println("ready");
    }
}
