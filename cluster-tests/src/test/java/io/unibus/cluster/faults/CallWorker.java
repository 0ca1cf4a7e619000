package io.unibus.cluster.faults;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.cluster.Await;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** A worker in a process of its own, which writes down each request before it works on it. It ends with its standard input. */
final class CallWorker {
    static final String SERVICE = "echo";

    private static final Duration WORK = Duration.ofMillis(40);

    private CallWorker() {}

    /** @param args the node's URL, the seed file, the room, and the file to append to */
    public static void main(String[] args) throws IOException {
        try (UnibusClient client = UnibusClient.builder(URI.create(args[0]))
                .identity(Path.of(args[1]))
                .stateless()
                .connect()) {
            client.room(new RoomId(args[2])).serve(ServiceOffer.named(SERVICE), call -> {
                Files.writeString(
                        Path.of(args[3]), call.text() + "\n", StandardCharsets.UTF_8, StandardOpenOption.APPEND);
                Await.pause(WORK);
                call.reply(call.text());
            });
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
