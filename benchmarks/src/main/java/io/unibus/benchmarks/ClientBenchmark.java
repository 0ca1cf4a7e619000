package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Nats;
import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures the client library and plain jnats alternately on the same node: messages per second from one peer to
 * another in an encrypted room, the latency of single messages, and the rate at which a room with history stores.
 */
final class ClientBenchmark {
    private static final int[] SIZES = {128, 1_024, 64 << 10};
    /** The maximum number of bytes in flight between the two peers, far below the limit of any queue. */
    private static final long WINDOW = 8L << 20;

    private static final String BASELINE = "bare jnats";
    private static final int ALONE = 1_000;
    private static final int LATENCY_TURNS = 7;
    /** The number of frames after which Java has compiled signatures and encryption; JDK 17 needs half of it. */
    private static final int WARM_UP_FRAMES = 50_000;

    private static final int WARM_UP_ROUNDS = 2;
    private static final int STORED_ALONE = 200;
    private static final int STORED = 20_000;
    private static final int READ = 5_000;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 1L << 30));

    private final BenchmarkRun run;
    private final SecureRandom random = new SecureRandom();

    /** The path of a message from one peer to another. */
    private static final class MessagePath {
        private final Consumer<byte[]> publish;
        private final AtomicLong received = new AtomicLong();

        /** Gets the time of arrival of the message that is under way alone. */
        private volatile @Nullable CompletableFuture<Long> arrival;

        MessagePath(Consumer<byte[]> publish) {
            this.publish = publish;
        }

        void arrived() {
            CompletableFuture<Long> awaited = arrival;
            received.incrementAndGet();
            if (awaited != null) {
                awaited.complete(System.nanoTime());
            }
        }

        /** Sends a message, and returns the nanoseconds until its handler ran. Does not poll, which would take a processor from it. */
        long sendAlone(byte[] data) throws Exception {
            CompletableFuture<Long> awaited = new CompletableFuture<>();
            arrival = awaited;
            long begin = System.nanoTime();
            publish.accept(data);
            long end = awaited.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            arrival = null;
            return end - begin;
        }

        void awaitReceived(long count) throws IOException {
            long deadline = System.nanoTime() + LIMIT.toNanos();
            while (received.get() < count) {
                if (System.nanoTime() - deadline >= 0) {
                    throw new IOException(received + " of " + count + " messages have come");
                }
                Thread.onSpinWait();
                LockSupport.parkNanos(1_000);
            }
        }
    }

    ClientBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.startNode("node")) {
            Identity alice = Identity.generate(random);
            Identity bob = Identity.generate(random);
            Connection rawSender = Nats.connect(node.bus().toString());
            Connection rawReceiver = Nats.connect(node.bus().toString());
            try (UnibusClient sender = connect(node, alice);
                    UnibusClient receiver = connect(node, bob)) {
                measureMessages(
                        raw(rawSender, rawReceiver, "raw.messages", "raw.messages"), rooms(sender, receiver, bob));
                measureHistory(sender, rawSender, rawReceiver);
                measureReading(sender);
            } finally {
                rawSender.close();
                rawReceiver.close();
            }
            new ManyRoomsBenchmark(run).measureOn(node);
        }
    }

    private static UnibusClient connect(NodeUnderTest node, Identity identity) {
        return UnibusClient.builder(node.url()).identity(identity).stateless().connect();
    }

    private static MessagePath raw(Connection sender, Connection receiver, String published, String heard)
            throws Exception {
        MessagePath path = new MessagePath(data -> sender.publish(published, data));
        Dispatcher dispatcher = receiver.createDispatcher(message -> path.arrived());
        dispatcher.setPendingLimits(-1, -1);
        dispatcher.subscribe(heard);
        receiver.flush(LIMIT);
        return path;
    }

    private static MessagePath rooms(UnibusClient sender, UnibusClient receiver, Identity bob) {
        BusRoom room = sender.createRoom();
        room.invite(bob.endpoint());
        MessagePath path = new MessagePath(data -> {
            var unused = room.publish(MessageType.BYTES, data);
        });
        receiver.room(room.id()).subscribe(message -> path.arrived());
        return path;
    }

    private void measureMessages(MessagePath raw, MessagePath room) throws Exception {
        warmUp(raw, room);
        run.eachRound("messages", round -> {
            for (int size : SIZES) {
                String name = size < 1_024 ? size + " B" : (size >> 10) + " KiB";
                double bare = perSecond(raw, size);
                run.report()
                        .compare(
                                "messages of " + name + ", encrypted room",
                                MeasureUnit.PER_SECOND,
                                perSecond(room, size),
                                BASELINE,
                                bare);
            }
            measureLatency(raw, room);
        });
    }

    /** Measures in several turns, since the latency of a turn depends on which processors its threads happen to get. */
    private void measureLatency(MessagePath raw, MessagePath room) throws Exception {
        List<Double> bareTurns = new ArrayList<>();
        List<Double> encryptedTurns = new ArrayList<>();
        for (int turn = 0; turn < LATENCY_TURNS; turn++) {
            bareTurns.add(aloneMicros(raw));
            encryptedTurns.add(aloneMicros(room));
        }
        double bare = Stats.of(bareTurns).median();
        double encrypted = Stats.of(encryptedTurns).median();
        run.report().compare("one message of 128 B", MeasureUnit.MICROS, encrypted, BASELINE, bare);
        run.report().add("one message of 128 B, more than with " + BASELINE, MeasureUnit.MICROS, encrypted - bare);
    }

    private void warmUp(MessagePath raw, MessagePath room) throws Exception {
        run.say("warm-up");
        for (int sent = 0; sent < WARM_UP_FRAMES; sent += ALONE) {
            var unused = aloneMicros(raw) + aloneMicros(room);
        }
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            for (int size : SIZES) {
                var unused = perSecond(raw, size) + perSecond(room, size);
            }
        }
    }

    private double perSecond(MessagePath path, int size) throws IOException {
        byte[] data = new byte[size];
        random.nextBytes(data);
        long most = Math.min(WINDOW / size, 32_768);
        long first = path.received.get();
        long sent = 0;
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < run.options().seconds() * 1_000_000_000L) {
            for (int i = 0; i < 16; i++) {
                path.publish.accept(data);
            }
            sent += 16;
            path.awaitReceived(first + sent - most);
        }
        path.awaitReceived(first + sent);
        return sent * 1e9 / (System.nanoTime() - begin);
    }

    /** Returns the median latency of messages that are sent one at a time. */
    private double aloneMicros(MessagePath path) throws Exception {
        byte[] data = new byte[SIZES[0]];
        List<Double> micros = new ArrayList<>();
        for (int i = 0; i < ALONE; i++) {
            micros.add(path.sendAlone(data) / 1e3);
        }
        return Stats.of(micros).median();
    }

    private void measureHistory(UnibusClient client, Connection sender, Connection receiver) throws Exception {
        BusRoom room = client.createRoom(Optional.empty(), KEPT);
        BusRoom bare = client.createRoom(
                Optional.empty(),
                new RoomPolicy(false).withHistory(KEPT.history().orElseThrow()));
        MessagePath raw = raw(sender, receiver, "_W." + bare.id(), "_L." + bare.id());
        byte[] data = new byte[1_024];
        random.nextBytes(data);
        run.eachRound("messages with history", round -> {
            long begin = System.nanoTime();
            for (int i = 0; i < STORED_ALONE; i++) {
                long before = raw.received.get();
                raw.publish.accept(data);
                raw.awaitReceived(before + 1);
            }
            double single = STORED_ALONE * 1e9 / (System.nanoTime() - begin);
            run.report()
                    .compare(
                            "messages of 1 KiB stored, encrypted room with history",
                            MeasureUnit.PER_SECOND,
                            storedPerSecond(room, data),
                            BASELINE + ", one at a time",
                            single);
        });
    }

    /** Reads a history in which each message has a frame, and so a signature, of its own. */
    private void measureReading(UnibusClient client) throws Exception {
        BusRoom room = client.createRoom(Optional.empty(), KEPT);
        for (int i = 0; i < READ; i++) {
            room.publish("message " + i).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        run.eachRound("reading a history", round -> {
            long begin = System.nanoTime();
            AtomicLong read = new AtomicLong();
            room.history(From.beginning()).forEach(message -> read.incrementAndGet());
            double perSecond = read.get() * 1e9 / (System.nanoTime() - begin);
            run.report().add("single messages read from a history", MeasureUnit.PER_SECOND, perSecond);
        });
    }

    private static double storedPerSecond(BusRoom room, byte[] data) throws Exception {
        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        long begin = System.nanoTime();
        for (int i = 0; i < STORED; i++) {
            receipts.add(room.publish(MessageType.BYTES, data));
        }
        for (CompletableFuture<Receipt> receipt : receipts) {
            receipt.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        return STORED * 1e9 / (System.nanoTime() - begin);
    }
}
