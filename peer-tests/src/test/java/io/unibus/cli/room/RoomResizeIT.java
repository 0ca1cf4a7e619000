package io.unibus.cli.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Resizes queues and histories under running clients. */
@SuppressWarnings("NullAway.Init")
final class RoomResizeIT {
    private static final int MIB = 1 << 20;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Pattern ADVICE = Pattern.compile("`unibus (room resize [^`]+)`");

    @TempDir
    private Path directory;

    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private TestNode node;

    @AfterEach
    void stop() {
        while (!cleanups.isEmpty()) {
            cleanups.pop().run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "kv"})
    void adviceOfAFullQueueAndOfAFullBudgetLeadsToSpace(String store) throws InterruptedException {
        start(Map.of(NodeOption.STORE, store, NodeOption.HISTORY_MAX_BYTES, "64M"));
        JobQueue jobs = create(connect("alice"), "jobs", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(HOUR, 8 * MIB)))
                .jobs();
        int stored = 0;
        ProblemException full = null;
        for (; full == null; stored++) {
            JobRequest next = waiting(stored);
            full = catchThrowableOfType(ProblemException.class, () -> jobs.submit(next));
        }
        Matcher advice = ADVICE.matcher(String.valueOf(full.getMessage()));
        assertThat(advice.find()).as(full.getMessage()).isTrue();
        assertThat(run("alice", "job stats jobs").out()).contains(advice.group());
        assertThat(run("alice", advice.group(1)).err()).contains("history-full", "raise --history-max-bytes");

        stop();
        start(Map.of(NodeOption.STORE, store, NodeOption.HISTORY_MAX_BYTES, "128M"));
        BusRoom running = connect("alice").room("jobs");
        assertThat(running.jobs().stats().fullness()).isGreaterThan(0.8);
        CommandRun resize = run("alice", advice.group(1));

        assertThat(resize.exitCode()).as(resize.err()).isZero();
        assertThat(resize.err()).contains("reserves up to 92M");
        Polling.everyMillis(20)
                .await("the new size", () -> running.jobs().stats().fullness() < 0.6);
        int first = stored - 1;
        IntStream.range(first, 2 * first).forEach(number -> running.jobs().submit(waiting(number)));
        assertThat(running.jobs().submit(waiting(0)).isDuplicate()).isTrue();
        assertThat(running.info().policy().history()).contains(new HistoryPolicy(HOUR, 16 * MIB));
        assertThat(connect("alice").room("jobs").jobs().list()).hasSize(2 * first);
        assertThat(run("alice", advice.group(1)).out()).contains("already keeps 16M");
        assertThat(run("alice", "room resize jobs --history-bytes 8M").err()).contains("only grows");
    }

    private static JobRequest waiting(int number) {
        return JobRequest.to("mail")
                .key("key-" + number)
                .text("x".repeat(800_000))
                .delay(Duration.ofDays(1));
    }

    @ParameterizedTest(name = "with {0} streams of their own")
    @ValueSource(strings = {"0", "10"})
    void historyGrowsAndAScriptMustConfirmThatItShrinks(String ownStreams) throws InterruptedException {
        start(Map.of(NodeOption.HISTORY_STREAMS, ownStreams));
        BusRoom log = create(connect("alice"), "log", RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(HOUR, MIB)));

        assertThat(run("alice", "room resize log --history-bytes 4M").exitCode())
                .isZero();
        IntStream.range(0, 30)
                .forEach(number -> log.publish("x".repeat(100_000)).join());
        assertThat(messagesOf("log")).isEqualTo(30);

        CommandRun unconfirmed = run("alice", "room resize log --history-bytes 2M");
        assertThat(unconfirmed.err()).contains("beyond 2M are deleted", "--yes");
        assertThat(messagesOf("log")).isEqualTo(30);
        assertThat(run("alice", "room resize log --history-bytes 2M --yes").exitCode())
                .isZero();
        Polling.everyMillis(100).await("the deletion", () -> messagesOf("log") == 20);
        assertThat(run("alice", "room resize log --history-bytes 65M").err().contains("shares a stream"))
                .isEqualTo(ownStreams.equals("0"));
    }

    private long messagesOf(String room) {
        try (UnibusClient reader = connect("alice");
                MessageHistory history = reader.room(room).history(From.beginning())) {
            return StreamSupport.stream(history.spliterator(), false).count();
        }
    }

    @Test
    void changesOfTwoOwnersAtOnceBothHoldAndNoMemberResizes() {
        start(Map.of());
        UnibusClient bob = connect("bob");
        BusRoom queue = create(connect("alice"), "jobs", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(HOUR, MIB)));
        queue.invite(bob.endpoint(), MemberRole.OWNER, Optional.empty());
        queue.invite(connect("carol").endpoint());
        BusRoom ofBob = bob.room(queue.id());
        AtomicInteger calls = new AtomicInteger();

        HistoryPolicy both = queue.resize(limits -> {
            if (calls.incrementAndGet() == 2) { // the link is drafted, but not sent
                ofBob.resize(present -> new HistoryPolicy(Duration.ofDays(30), present.maxBytes()));
            }
            return new HistoryPolicy(limits.maxAge(), 2 * MIB);
        });

        assertThat(calls).hasValue(3);
        assertThat(both).isEqualTo(new HistoryPolicy(Duration.ofDays(30), 2 * MIB));
        assertThat(run("carol", "room resize jobs --history-bytes 4M").err()).contains("owner-only");
        ofBob.jobs().work("echo", job -> job.reply(job.text()));
        assertThat(queue.jobs().submit("echo", "hi").await(HangLimit.DURATION).text())
                .isEqualTo("hi");
    }

    @Test
    void ownerResizesAgainAfterARestoreToBeforeTheResize() throws IOException {
        String data = " --data-dir " + directory.resolve("data");
        String backup = directory.resolve("backup").toString();
        start(Map.of());
        create(connect("alice"), "jobs", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(HOUR, MIB)))
                .jobs()
                .submit(waiting(0).text("early"));
        assertThat(CommandRun.of("snapshot export " + backup + data).exitCode()).isZero();
        assertThat(run("alice", "room resize jobs --history-bytes 16M").exitCode())
                .isZero();
        stop();
        Files.move(directory.resolve("data"), directory.resolve("lost"));
        assertThat(CommandRun.of("snapshot import " + backup + data).exitCode()).isZero();
        start(Map.of());

        assertThat(run("alice", "room resize jobs --history-bytes 16M").err()).contains("accept-rollback");
        assertThat(run("alice", "room accept-rollback jobs --yes").exitCode()).isZero();
        assertThat(run("alice", "room resize jobs --history-bytes 16M").err()).contains("from 1M for 1h to 16M");

        JobQueue jobs = connect("alice").room("jobs").jobs();
        IntStream.range(1, 12).forEach(number -> jobs.submit(waiting(number)));
        assertThat(jobs.list()).hasSize(12);
    }

    @Test
    void quotaOfAUserHolds() {
        start(Map.of(NodeOption.USER_MAX_HISTORY_BYTES, "64M"));
        create(connect("alice"), "jobs", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(HOUR, 8 * MIB)));

        assertThat(run("alice", "room resize jobs --history-bytes 16M").err()).contains("--user-max-history-bytes");
        assertThat(run("alice", "room resize jobs --history-bytes 11M").exitCode())
                .isZero();
    }

    @Test
    void jobsThatAreDelayedForLongHoldOnlyTheirOwnSpace() throws InterruptedException {
        start(Map.of());
        JobQueue jobs = create(
                        connect("alice"), "jobs", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(HOUR, 64 * MIB)))
                .jobs();
        JobRequest due = JobRequest.to("mail").text("x".repeat(1024));
        jobs.submitAll(IntStream.range(0, 400)
                .mapToObj(number -> number % 20 == 0 ? due.delay(Duration.ofDays(30)) : due)
                .toList());

        jobs.work("mail", job -> {});
        Polling.everyMillis(50)
                .await("the due jobs", () -> jobs.stats().services().get(0).doneTotal() == 380);

        assertThat(jobs.stats().fullness() * 48 * MIB).isLessThan(2 * 20 * 1024);
    }

    private void start(Map<NodeOption, String> options) {
        node = TestNode.start(directory.resolve("data"), options);
        cleanups.push(node::close);
    }

    private UnibusClient connect(String person) {
        Path seed = directory.resolve(person + ".seed");
        UnibusClient client = UnibusClient.builder(node.http())
                .identity(Files.exists(seed) ? Identity.load(seed) : Identity.create(seed))
                .stateless()
                .connect();
        cleanups.push(client::close);
        return client;
    }

    private static BusRoom create(UnibusClient owner, String subject, RoomPolicy policy) {
        return owner.createRoom(Optional.of(new Subject(subject)), policy);
    }

    private CommandRun run(String person, String words) {
        return CommandRun.of(words + " --url " + node.http() + " --identity " + directory.resolve(person + ".seed"));
    }
}
