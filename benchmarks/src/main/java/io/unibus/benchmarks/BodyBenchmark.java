package io.unibus.benchmarks;

import io.unibus.client.Profile;
import io.unibus.client.call.OutgoingCall;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.Semaphore;
import java.util.logging.LogManager;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Sends a body of 1 GiB from a caller to a worker, both in a process with a heap of 64 MiB. Its floor is bare jnats with the same
 * window, size of parts and cipher.
 */
public final class BodyBenchmark {
    private static final long BODY_BYTES = 1L << 30;
    private static final int PART_BYTES = 128 << 10;
    private static final int WINDOW_PARTS = 8;
    private static final int PARTS_PER_ACK = 2;
    private static final int TAG_BITS = 128;
    private static final SecretKeySpec KEY = new SecretKeySpec(new byte[32], "AES");

    private final CallPeers peers;
    private final String partSubject;
    private final String ackSubject;
    private final Semaphore window = new Semaphore(WINDOW_PARTS);
    private final Cipher sealing = Cipher.getInstance("AES/GCM/NoPadding");
    private final Cipher opening = Cipher.getInstance("AES/GCM/NoPadding");
    private long sealed;
    private long opened;

    private BodyBenchmark(CallPeers peers) throws GeneralSecurityException {
        this.peers = peers;
        this.partSubject = peers.admin.bareSubject("part");
        this.ackSubject = peers.admin.bareSubject("ack");
    }

    static void measure(BenchmarkRun run, BusAdmin admin) throws Exception {
        run.say("a body of 1 GiB");
        Path figures = run.scratch().child("body").resolve("figures");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                BodyBenchmark.class.getName(),
                admin.profile().file().toString(),
                Integer.toString(run.options().rounds()));
        try (ChildProcess process =
                ChildProcess.start(builder.redirectErrorStream(true).redirectOutput(figures.toFile()))) {
            process.awaitSuccess();
        }
        for (String line : Files.readAllLines(figures)) {
            String[] both = line.split(" ", -1);
            run.report()
                    .compare(
                            "a body of 1 GiB, heap of 64 MiB",
                            MeasureUnit.SECONDS,
                            Double.parseDouble(both[0]),
                            "bare jnats with AES-GCM",
                            Double.parseDouble(both[1]));
        }
    }

    /**
     * Prints the seconds of the call and of its floor, a line for each round.
     *
     * @param arguments the profile of a node's admin, and the number of rounds
     */
    public static void main(String[] arguments) throws Exception {
        LogManager.getLogManager().reset();
        BusAdmin admin = new BusAdmin(Profile.load(Path.of(arguments[0])));
        try (CallPeers peers = new CallPeers(admin, admin.url())) {
            BodyBenchmark body = new BodyBenchmark(peers);
            body.serve();
            var unused = body.call(BODY_BYTES / 2) + body.floor(BODY_BYTES / 2);
            for (int round = Integer.parseInt(arguments[1]); round > 0; round--) {
                System.out.println(body.call(BODY_BYTES) + " " + body.floor(BODY_BYTES));
            }
        }
    }

    private void serve() throws Exception {
        peers.worker.serve(
                "count", call -> call.reply(Long.toString(call.input().transferTo(OutputStream.nullOutputStream()))));
        peers.bareWorker
                .createDispatcher(part -> {
                    byte[] unused = crypt(opening, Cipher.DECRYPT_MODE, ++opened, part.getData());
                    if (opened % PARTS_PER_ACK == 0) {
                        peers.bareWorker.publish(ackSubject, new byte[0]);
                    }
                })
                .subscribe(partSubject);
        peers.bareCaller.createDispatcher(ack -> window.release(PARTS_PER_ACK)).subscribe(ackSubject);
        peers.bareWorker.flush(MessagePath.LIMIT);
    }

    private static byte[] crypt(Cipher cipher, int mode, long number, byte[] bytes) {
        try {
            byte[] nonce = ByteBuffer.allocate(12).putLong(number).array();
            cipher.init(mode, KEY, new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a part is missing or damaged", e);
        }
    }

    private double call(long bytes) throws IOException {
        byte[] part = MessagePath.randomBytes(PART_BYTES);
        long begin = System.nanoTime();
        try (OutgoingCall call = peers.caller.call("count")) {
            try (OutputStream body = call.output()) {
                for (long sent = 0; sent < bytes; sent += PART_BYTES) {
                    body.write(part);
                }
            }
            if (Long.parseLong(call.text()) != bytes) {
                throw new IOException("the worker has counted " + call.text() + " bytes");
            }
        }
        return (System.nanoTime() - begin) / 1e9;
    }

    private double floor(long bytes) throws Exception {
        byte[] part = MessagePath.randomBytes(PART_BYTES);
        long begin = System.nanoTime();
        for (long sent = 0; sent < bytes; sent += PART_BYTES) {
            CallBenchmark.acquire(window, 1);
            peers.bareCaller.publish(partSubject, crypt(sealing, Cipher.ENCRYPT_MODE, ++sealed, part));
        }
        CallBenchmark.acquire(window, WINDOW_PARTS);
        window.release(WINDOW_PARTS);
        return (System.nanoTime() - begin) / 1e9;
    }
}
