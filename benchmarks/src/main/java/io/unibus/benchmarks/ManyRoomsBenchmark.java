package io.unibus.benchmarks;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Measures a bot that is in many encrypted rooms: the time until it is ready at a later start, and its threads. */
final class ManyRoomsBenchmark {
    private static final int ROOMS = 1_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final BenchmarkRun run;

    ManyRoomsBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void measureOn(NodeUnderTest node) throws Exception {
        Path seed = run.scratch().child("bot").resolve("bot.seed");
        Identity bot = Identity.create(seed);
        Rooms rooms = new Rooms(ControlPlaneClient.of(node.url(), bot), bot);
        run.say("creating " + ROOMS + " rooms");
        for (int i = 0; i < ROOMS; i++) {
            rooms.create(Optional.empty(), RoomPolicy.DEFAULT);
        }
        try (UnibusClient first = UnibusClient.connect(node.url(), seed)) {
            speakEverywhere(first);
        }
        run.eachRound("a bot in many rooms", round -> {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            long begin = System.nanoTime();
            try (UnibusClient again = UnibusClient.connect(node.url(), seed)) {
                speakEverywhere(again);
                double seconds = (System.nanoTime() - begin) / 1e9;
                long threads = Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !before.contains(thread))
                        .count();
                run.report().add("a bot in 1,000 rooms, until ready", MeasureUnit.SECONDS, seconds);
                run.report().add("a bot in 1,000 rooms, threads", MeasureUnit.COUNT, (double) threads);
            }
        });
    }

    /** Waits until the bot has subscribed and sent a message in each room. */
    private static void speakEverywhere(UnibusClient bot) throws InterruptedException, TimeoutException {
        CountDownLatch unready = new CountDownLatch(ROOMS);
        bot.onRoom(room -> {
            room.subscribe(message -> {});
            var unused = room.publish("ready").thenRun(unready::countDown);
        });
        if (!unready.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException(unready.getCount() + " rooms are not ready");
        }
    }
}
