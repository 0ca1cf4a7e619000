package io.unibus.node.demo;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A worker in a process of its own, which takes a job and never finishes it, so that the demo can kill it. Closing it kills it. */
final class DoomedWorker implements AutoCloseable {
    private static final Duration END_LIMIT = Duration.ofSeconds(5);

    private final Process process;

    private DoomedWorker(Process process) {
        this.process = process;
    }

    static DoomedWorker start(URI node, Path seedFile, RoomId room, String service) throws IOException {
        return new DoomedWorker(ChildPrograms.builder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DoomedWorker.class.getName(),
                        node.toString(),
                        seedFile.toString(),
                        room.value(),
                        service)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start());
    }

    /** Works until its input ends, which it does with the demo. */
    public static void main(String[] args) throws IOException {
        try {
            UnibusClient.builder(URI.create(args[0]))
                    .identity(Path.of(args[1]))
                    .stateless()
                    .connect()
                    .room(args[2])
                    .jobs()
                    .work(args[3], job -> new CountDownLatch(1).await());
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        process.destroyForcibly()
                .onExit()
                .completeOnTimeout(process, END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
