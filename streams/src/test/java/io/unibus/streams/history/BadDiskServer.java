package io.unibus.streams.history;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** A single nats-server whose blocks a test damages between a stop and a start. Stopped by its creator. */
@SuppressWarnings("NullAway.Init") // it is started first
public final class BadDiskServer implements ConnectionSource {
    private final Path directory;
    private NatsServer server;
    private Connection connection;

    public BadDiskServer(Path directory) {
        this.directory = directory;
    }

    public void start() throws IOException, InterruptedException {
        ServerConfig config = ServerConfig.builder("a")
                .clients(new HostPort("127.0.0.1", 0))
                .jetStream(directory.resolve("store"))
                .build();
        server = NatsServer.builder(NatsBinary.bundled().installInto(directory.resolve("bin")), config, directory)
                .build();
        server.start(HangLimit.DURATION);
        connection = Nats.connect(Options.builder()
                .server("nats://" + server.clientAddress())
                .connectionTimeout(HangLimit.DURATION)
                .build());
    }

    public void stop() throws InterruptedException {
        connection.close();
        server.close();
    }

    @Override
    public Connection connection() {
        return connection;
    }

    /** Flips a bit in the data of a record. */
    public void flip(String stream, long sequence) throws IOException {
        byte[] block = Files.readAllBytes(blockOf(stream));
        int offset = offsetOf(block, sequence);
        block[offset + lengthAt(block, offset) - 9] ^= 1;
        Files.write(blockOf(stream), block);
    }

    /** Cuts a stream off within a record. */
    public void cut(String stream, long sequence) throws IOException {
        byte[] block = Files.readAllBytes(blockOf(stream));
        Files.write(blockOf(stream), Arrays.copyOf(block, offsetOf(block, sequence) + 10));
    }

    private Path blockOf(String stream) {
        return directory.resolve("store/jetstream/$G/streams/" + stream + "/msgs/1.blk");
    }

    private static int offsetOf(byte[] block, long sequence) {
        int offset = 0;
        while (ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN).getLong(offset + 4) != sequence) {
            offset += lengthAt(block, offset);
        }
        return offset;
    }

    private static int lengthAt(byte[] block, int offset) {
        return ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN).getInt(offset) & Integer.MAX_VALUE;
    }
}
