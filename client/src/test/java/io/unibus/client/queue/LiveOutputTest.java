package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.QueueReplay;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Alice follows the jobs on which Bob and Carol work. */
final class LiveOutputTest {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final byte[] LARGEST = new byte[64 << 10];

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void outputOfAnInstantJobArrivesAndStaysForAMinute() {
        scene.work(bob, job -> {
            job.emit("a");
            job.emit(MessageType.BYTES, new byte[] {'b'});
        });
        JobHandle job = scene.submit(JOB);
        assertThat(read(job.output())).containsExactly("a", "b");

        world.time.pass(Duration.ofSeconds(50));
        assertThat(partsOf(scene.jobs(carol).find(job.id()).orElseThrow().output()))
                .extracting(part -> part.content().type())
                .containsExactly(MessageType.TEXT, MessageType.BYTES);
        assertThat(read(scene.jobs(bob).find(job.id()).orElseThrow().output())).containsExactly("a", "b");
        world.time.pass(Duration.ofSeconds(11));
        assertThat(read(job.output())).isEmpty();
    }

    @Test
    void firstPartAfterALongSilenceArrivesWhileTheJobRuns() {
        scene.work(bob, job -> {
            pause(bob, Duration.ofSeconds(42));
            job.emit("late");
            pause(bob, LONG);
        });
        JobHandle job = scene.submit(JOB);
        LiveOutput output = job.output();
        assertThatThrownBy(() -> output.next(Duration.ofSeconds(41)))
                .isInstanceOfSatisfying(
                        CallException.class, e -> assertThat(e.code()).isEqualTo(CallException.DEADLINE));
        assertThat(output.next(MOMENT).map(LiveOutputTest::describe)).contains("late");
        assertThat(job.cancel()).isTrue();
        assertThat(output.next(MOMENT)).isEmpty();
    }

    @Test
    void outputOfASilentJobEndsSoonWhetherOrNotItsWorkerOffersAny() {
        scene.work(bob, job -> {
            for (int i = 0; i < 10; i++) {
                job.sleep("nap", TICK);
            }
            pause(bob, MOMENT);
            if (!job.text().isEmpty()) {
                job.emit(job.text());
            }
        });
        for (int round = 0; round < 2; round++) {
            JobHandle job = scene.submit(JOB);
            LiveOutput output = job.output();
            job.await(LONG);
            assertThat(output.next(Duration.ofSeconds(2))).isEmpty();
            assertThat(read(scene.submit(JOB.text("loud")).output())).containsExactly("loud");
        }
    }

    @Test
    void quickRunsOnChangingWorkersAreNeitherSkippedNorMarked() {
        Set<String> workers = new HashSet<>();
        List<ServiceHandle> services = new ArrayList<>();
        for (SimulatedPeer peer : List.of(bob, carol)) {
            int index = services.size();
            services.add(scene.jobs(peer).work("work", job -> {
                if (workers.add(peer.name) && workers.size() == 1) {
                    services.get(index).close();
                }
                for (String number : numbers(10)) {
                    job.step(number, () -> {
                        job.emit(number);
                        return "";
                    });
                    job.sleep("nap", TICK);
                }
            }));
        }
        JobHandle job = scene.submit(JOB);
        assertThat(read(job.output())).isEqualTo(numbers(10));
        assertThat(workers).hasSize(2);
        assertThat(read(job.output())).as("a follower that comes afterwards").isEqualTo(numbers(10));
    }

    @Test
    void longWaitForASignalIsNoRestart() {
        alice.in(scene.room).upgrade();
        scene.work(bob, job -> {
            job.step("draft", () -> {
                job.emit("draft");
                return "";
            });
            job.emit(job.waitForSignal("approve").text());
        });
        JobHandle job = scene.submit(JOB);
        LiveOutput output = job.output();
        world.time.pass(Duration.ofMinutes(2));
        LiveOutput late = job.output();
        assertThat(job.signal("approve", "yes")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(read(output)).containsExactly("draft", "yes");
        assertThat(read(late)).containsExactly("gap yes");
    }

    @Test
    void failureAndHandBackRestartTheOutput() {
        AtomicInteger runs = new AtomicInteger();
        scene.work(bob, job -> {
            job.emit("a");
            job.emit("b");
            if (runs.incrementAndGet() == 1) {
                throw new CallException("flaky", "once");
            }
            if (runs.get() == 2) {
                job.handBack();
                job.emit("too late");
            }
        });
        assertThat(partsOf(scene.submit(JOB).output()))
                .extracting(part -> part.attempt() + " " + describe(part))
                .containsExactly("1 a", "1 b", "2 restarted a", "2 b", "2 restarted a", "2 b");
    }

    @Test
    void stepThatIsRepeatedWithinAnAttemptReplacesOnlyItsOwnText() {
        AtomicInteger tries = new AtomicInteger();
        scene.work(bob, job -> {
            job.step("first", () -> {
                job.emit("a");
                return "";
            });
            job.step("second", () -> {
                job.emit("b" + tries.incrementAndGet());
                job.sleep("nap", PARKED);
                return "";
            });
        });

        assertThat(read(scene.submit(JOB).output())).containsExactly("a", "b1", "restarted a", "b2");
    }

    @Test
    void followerMovesOnFromAKilledWorker() {
        scene.work(bob, job -> {
            job.emit("bob");
            pause(bob, LONG);
        });
        LiveOutput output = scene.submit(JOB).output();
        assertThat(output.next(MOMENT)).isPresent();
        bob.kill();
        scene.work(carol, job -> job.emit("carol"));
        assertThat(output.next(Duration.ofSeconds(40)).map(LiveOutputTest::describe))
                .contains("restarted gap carol");
        assertThat(output.next(MOMENT)).isEmpty();
    }

    @Test
    void reconnectsAndRekeysNeitherLoseNorRepeatAPart() {
        count(300);
        LiveOutput output = scene.submit(JOB).output();
        for (SimulatedPeer peer : List.of(alice, bob, alice, bob)) {
            world.time.pass(MOMENT);
            world.cut(peer);
            world.time.pass(MOMENT);
            alice.rekey(scene.room);
        }
        assertThat(read(output)).isEqualTo(numbers(300));
    }

    @Test
    void followerResumesAfterAnOutageInWhichTheJobEnded() {
        count(100);
        LiveOutput output = scene.submit(JOB).output();
        outage(Duration.ofSeconds(45));
        assertThat(read(output)).isEqualTo(numbers(100));
    }

    @Test
    void lostEndIsMarkedByAnEmptyPart() {
        count(100);
        LiveOutput output = scene.submit(JOB).output();
        outage(Duration.ofMinutes(2));
        assertThat(read(output)).startsWith("0", "1").endsWith("gap ").doesNotHaveDuplicates();
    }

    @Test
    void slowFollowerGetsAGapAndTinyPartsAreBounded() {
        scene.work(bob, job -> {
            for (int i = 0; i < 50_000; i++) {
                job.emit(Integer.toString(i));
                if (i % 5_000 == 0) {
                    pause(bob, TICK.multipliedBy(5));
                }
            }
        });
        JobHandle job = scene.submit(JOB);
        LiveOutput output = job.output();
        job.await(Duration.ofSeconds(6));
        List<String> parts = read(output);
        assertThat(parts).startsWith("0").endsWith("49999").hasSizeBetween(10_000, 25_000);
        assertThat(parts).filteredOn(part -> part.startsWith("gap")).hasSize(1);
    }

    @Test
    void workerKeepsSixteenMebibytesInAll() {
        scene.work(bob, job -> IntStream.range(0, 15).forEach(i -> job.emit(MessageType.BYTES, LARGEST)));
        List<JobHandle> jobs = new ArrayList<>();
        for (int i = 0; i < 19; i++) {
            jobs.add(scene.submit(JOB));
            jobs.get(i).await(MOMENT);
        }
        assertThat(read(jobs.get(0).output())).containsExactly("gap ");
        assertThat(partsOf(jobs.get(2).output())).hasSize(15).noneMatch(OutputPart::gap);
    }

    @Test
    void partAbove64KibIsRefused() {
        scene.work(bob, job -> {
            try {
                job.emit(MessageType.BYTES, new byte[LARGEST.length + 1]);
            } catch (CallException e) {
                job.emit(e.code());
            }
        });
        assertThat(read(scene.submit(JOB).output())).containsExactly(CallException.TOO_LARGE);
    }

    @Test
    void manyFollowersGetEverything() {
        count(5);
        JobHandle job = scene.submit(JOB);
        assertThat(Stream.generate(job::output).limit(40).toList())
                .allSatisfy(output -> assertThat(read(output)).isEqualTo(numbers(5)));
    }

    @Test
    void onlyTheHolderIsAsked() {
        scene.work(bob, job -> {
            pause(bob, MOMENT);
            job.emit("true");
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(1));
        Map<Endpoint, Long> writers = new HashMap<>();
        new QueueReplay(scene.room, alice.identity)
                .run((frame, batch, effect) ->
                        writers.put(batch.writer().sender(), batch.writer().number()));
        AtomicInteger calls = new AtomicInteger();
        carol.in(scene.room).serve("unibus/output/" + writers.get(bob.endpoint()), call -> calls.incrementAndGet());

        assertThat(writers).containsKey(bob.endpoint());
        assertThat(read(job.output())).containsExactly("true");
        assertThat(calls).hasValue(0);
    }

    @Test
    void serviceIsHiddenAndLastsWhileItsWorkerDrains() {
        count(20);
        LiveOutput output = scene.submit(JOB).output();
        assertThat(output.next(MOMENT)).isPresent();
        assertThat(alice.in(scene.room).present())
                .flatMap(InstanceInfo::services)
                .map(ServiceInfo::name)
                .containsExactly("work");
        long before = alice.process().nanoTime();
        bob.stop();
        assertThat(Duration.ofNanos(alice.process().nanoTime() - before)).isLessThan(Duration.ofSeconds(2));
        assertThat(read(output)).isEqualTo(numbers(20).subList(1, 20));
        world.time.pass(MOMENT);
        assertThat(alice.in(scene.room).present()).allMatch(InstanceInfo::isMine);
    }

    @Test
    void closedOutputEndsAndAClosedClientSaysSo() {
        count(100);
        LiveOutput closed = scene.submit(JOB).output();
        LiveOutput open = scene.submit(JobRequest.to("other")).output();
        world.time.pass(MOMENT);
        closed.close();
        assertThat(closed.next(MOMENT)).isEmpty();
        alice.stop();
        assertThatThrownBy(() -> open.next(MOMENT)).isInstanceOf(ClientClosedException.class);
    }

    private void outage(Duration length) {
        world.time.pass(MOMENT);
        scene.isolate(alice);
        world.time.pass(length);
        alice.network.reachesBus = true;
        alice.network.requestFailure = 0;
    }

    /** Lets Bob emit ten numbers a second. */
    private void count(int parts) {
        scene.work(
                bob,
                job -> numbers(parts).forEach(number -> {
                    pause(bob, TICK);
                    job.emit(number);
                }));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static void pause(SimulatedPeer peer, Duration time) {
        peer.process().await(() -> false, time);
    }

    private static List<OutputPart> partsOf(LiveOutput output) {
        try (output) {
            return Stream.generate(() -> output.next(LONG))
                    .takeWhile(Optional::isPresent)
                    .map(Optional::orElseThrow)
                    .toList();
        }
    }

    private static List<String> read(LiveOutput output) {
        return partsOf(output).stream().map(LiveOutputTest::describe).toList();
    }

    private static String describe(OutputPart part) {
        return (part.restarted() ? "restarted " : "") + (part.gap() ? "gap " : "") + part.text();
    }
}
