package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Profile;
import io.unibus.client.Receipt;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Measures the client library that its class loader has. It maps the name of a {@link ClientMeasure} to one turn of it. Only
 * types of the JDK cross its interface, and it uses only the API of release 0.2, so that it can be loaded with another jar.
 */
public final class ClientProbe implements Function<String, Callable<Double>>, AutoCloseable {
    static final RoomPolicy KEPT = RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 1L << 30));
    static final int ALONE = 1_000;

    private static final int STORED = 20_000;
    private static final int READ = 5_000;
    private static final int ROOMS = 1_000;
    private static final Duration ROOMS_LIMIT = Duration.ofMinutes(2);

    private final BusAdmin admin;
    private final Path botProfile;
    private final Duration burst;
    private final UnibusClient sender;
    private final UnibusClient receiver;
    private final MessagePath path;
    private long threads;

    /**
     * Connects two peers, and gives them a room.
     *
     * @param botProfile where it may create a profile
     * @param burst the duration of a turn that measures a rate
     */
    public ClientProbe(Path adminProfile, Path botProfile, Duration burst) {
        this.admin = new BusAdmin(Profile.load(adminProfile));
        this.botProfile = botProfile;
        this.burst = burst;
        this.sender = admin.newClient().connect();
        this.receiver = admin.newClient().connect();
        BusRoom room = sender.createRoom();
        room.invite(receiver.endpoint());
        this.path = new MessagePath(data -> {
            var unused = room.publish(MessageType.BYTES, data);
        });
        receiver.room(room.id()).subscribe(message -> path.arrived());
    }

    /** Prepares a measurement, and returns what takes one turn of it. */
    @Override
    public Callable<Double> apply(String measure) {
        return switch (ClientMeasure.valueOf(measure)) {
            case LATENCY -> () -> path.aloneMicros(128, ALONE);
            case SMALL -> () -> path.perSecond(128, burst);
            case MEDIUM -> () -> path.perSecond(1_024, burst);
            case LARGE -> () -> path.perSecond(64 << 10, burst);
            case CALLS -> calling(64);
            case CALL -> calling(1);
            case STORED -> storing();
            case READ -> reading();
            case MANY_ROOMS -> starting();
            case THREADS -> () -> (double) threads;
        };
    }

    private Callable<Double> calling(int inFlight) {
        BusRoom room = sender.createRoom();
        room.invite(receiver.endpoint());
        CallBenchmark.Requests calls = CallBenchmark.Requests.ofEcho(room, receiver.room(room.id()));
        return () -> CallBenchmark.take(calls, inFlight, burst).perSecond();
    }

    private Callable<Double> storing() {
        BusRoom room = sender.createRoom(Optional.empty(), KEPT);
        byte[] data = MessagePath.randomBytes(1_024);
        return () -> {
            List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            long begin = System.nanoTime();
            for (int i = 0; i < STORED; i++) {
                receipts.add(room.publish(MessageType.BYTES, data));
            }
            for (CompletableFuture<Receipt> receipt : receipts) {
                receipt.get(MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            return STORED * 1e9 / (System.nanoTime() - begin);
        };
    }

    /** Writes a history in which each message has a frame, and so a signature, of its own. */
    private Callable<Double> reading() {
        BusRoom room = sender.createRoom(Optional.empty(), KEPT);
        for (int i = 0; i < READ; i++) {
            room.publish("message " + i)
                    .orTimeout(MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
        return () -> {
            long begin = System.nanoTime();
            AtomicLong read = new AtomicLong();
            room.history(From.beginning()).forEach(message -> read.incrementAndGet());
            return read.get() * 1e9 / (System.nanoTime() - begin);
        };
    }

    /** Creates the rooms of a bot, and starts it once. */
    private Callable<Double> starting() {
        Rooms rooms = admin.roomsOf(admin.newProfile(botProfile).identity());
        for (int i = 0; i < ROOMS; i++) {
            rooms.create(Optional.empty(), RoomPolicy.DEFAULT);
        }
        try {
            secondsUntilReady();
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException("the first start of the bot has failed", e);
        }
        return this::secondsUntilReady;
    }

    /** Starts the bot, and waits until it has subscribed and sent a message in each room. */
    private double secondsUntilReady() throws InterruptedException, TimeoutException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        CountDownLatch unready = new CountDownLatch(ROOMS);
        long begin = System.nanoTime();
        try (UnibusClient bot = UnibusClient.builder(Profile.load(botProfile)).connect()) {
            bot.onRoom(room -> {
                room.subscribe(message -> {});
                var unused = room.publish("ready").thenRun(unready::countDown);
            });
            if (!unready.await(ROOMS_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException(unready.getCount() + " rooms are not ready");
            }
            double seconds = (System.nanoTime() - begin) / 1e9;
            threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !before.contains(thread))
                    .count();
            return seconds;
        }
    }

    @Override
    public void close() {
        sender.close();
        receiver.close();
    }
}
