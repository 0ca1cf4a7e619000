package io.unibus.cluster.failover;

import io.unibus.client.From;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;

/** A bot in a process of its own, which writes each message to a file, and after a restart goes on where it was. */
final class SavingBot {
    private SavingBot() {}

    /**
     * @param args the node's URL, the seed file, the room, the file to write to, and after how many milliseconds a message is too old to
     *     be handled
     */
    public static void main(String[] args) throws IOException {
        FileChannel out = FileChannel.open(
                Path.of(args[3]), StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.WRITE);
        try (UnibusClient client = UnibusClient.connect(URI.create(args[0]), Path.of(args[1]))) {
            From from = From.saved("bot").notOlderThan(Duration.ofMillis(Long.parseLong(args[4])));
            client.room(new RoomId(args[2])).subscribe(from, message -> {
                long age = Duration.between(message.sentAt(), Instant.now()).toMillis();
                byte[] line = (message.text() + " " + message.id() + " " + age + "\n").getBytes(StandardCharsets.UTF_8);
                try {
                    out.write(ByteBuffer.wrap(line));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            System.out.println("ready");
            client.run();
        }
    }
}
