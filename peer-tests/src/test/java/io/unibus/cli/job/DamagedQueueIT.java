package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.RequestSigner;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Harms the blocks of several queues while their node is stopped, and then uses and salvages them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class DamagedQueueIT {
    private static final Instant DUE = Instant.parse("2100-01-01T00:00:00Z");
    private static final byte[] LARGE = "large".repeat(200_000).getBytes(UTF_8);
    private static final Map<String, RoomId> ROOMS = new HashMap<>();

    private static Path directory;
    private static TestNode node;
    private static UnibusClient alice;
    private static String jobBeforeCheckpoint;

    @BeforeAll
    static void harmQueues(@TempDir Path temporary) throws Exception {
        directory = temporary;
        node = TestNode.start(directory.resolve("data"), Map.of());
        alice = connect(Identity.create(directory.resolve("alice.seed")));
        fillWithAllKinds(create("middle"));
        for (String name : List.of("end", "unapplied", "block", "catalog", "young", "checkpoint", "content")) {
            JobQueue jobs = create(name).jobs();
            jobBeforeCheckpoint = jobs.submit("wait", "one").id();
            jobs.submit("wait", "two");
        }
        trim("catalog");
        trim("checkpoint");
        addResults("young", 2);
        addResults("content", 2);
        alice.close();
        node.close();

        flip("ROOM_", "middle", "", 2);
        flip("ROOM_", "end", "", 1);
        flip("ROOM_", "unapplied", "", 1);
        Files.delete(blocks("ROOM_", "block").get(0));
        flip("QUEUE_", "catalog", ".catalog", -1);
        flip("QUEUE_", "young", ".catalog", -1);
        flip("QUEUE_", "checkpoint", ".p.", -1);
        flip("ROOM_", "content", "", 0);
        node = TestNode.start(directory.resolve("data"), Map.of());
        alice = connect(Identity.load(directory.resolve("alice.seed")));
    }

    @AfterAll
    static void stop() {
        alice.close();
        node.close();
    }

    private static UnibusClient connect(Identity identity) {
        return UnibusClient.builder(node.http()).identity(identity).stateless().connect();
    }

    private static BusRoom create(String name) {
        RoomPolicy policy = RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 4 << 20));
        BusRoom room = alice.createRoom(Optional.of(new Subject(name)), policy, Optional.of(new MemberName("Alice")));
        ROOMS.put(name, room.id());
        return room;
    }

    /** Fills a queue whose third frame will be lost. The first take after it then names a job that a reader does not know. */
    private static void fillWithAllKinds(BusRoom room) {
        JobQueue jobs = room.jobs();
        jobs.submit(JobRequest.to("wait")
                .text("options")
                .key("k")
                .at(DUE)
                .priority(7)
                .group("g")
                .header("h", "v"));
        JobHandle cancelled = jobs.submit("wait", "cancelled");
        jobs.submit("run", "lost");
        jobs.work("run", job -> {
            if (job.text().equals("fails")) {
                throw JobFailureException.permanent("no", "never");
            }
        });
        jobs.submit("run", "done").await(HangLimit.DURATION);
        assertThatThrownBy(() -> jobs.submit("run", "fails").await(HangLimit.DURATION))
                .hasMessageContaining("never");
        assertThat(cancelled.cancel()).isTrue();
        jobs.submit(JobRequest.to("large").bytes(MessageType.TEXT, LARGE));
        jobs.schedule(
                "nightly",
                "0 3 * * *",
                ZoneId.of("Europe/Berlin"),
                JobRequest.to("report").text("all"));
        try (UnibusClient bob = connect(Identity.create(directory.resolve("bob.seed")))) {
            room.invite(bob.endpoint(), "Bob");
            room.allow(bob.endpoint(), MemberRights.parse("read,call")); // so that his key is his own
            bob.room(room.id())
                    .jobs()
                    .submit(JobRequest.to("wait").text("of Bob").key("b"));
        }
    }

    /** Adds results, of which two make a checkpoint. */
    private static void addResults(String queue, int count) {
        JobQueue jobs = alice.room(queue).jobs();
        jobs.work("fill", job -> job.reply(MessageType.TEXT, new byte[800_000]));
        for (int i = 0; i < count; i++) {
            jobs.submit("fill", "").await(HangLimit.DURATION);
        }
    }

    private static void trim(String queue) throws InterruptedException {
        addResults(queue, 9);
        Optional<RequestSigner> signer = Optional.of(new RequestSigner(Identity.load(directory.resolve("alice.seed"))));
        ClusterHttp http = new ClusterHttp(
                node.http(),
                url -> new NodeHttp(url, signer, Optional.empty(), HangLimit.DURATION, HangLimit.DURATION));
        String page = "/rooms/" + idOf(queue) + "/history?after=0&limit=1";
        Polling.everyMillis(10)
                .await(
                        "a trim",
                        () -> http.fetch(page, "application/vnd.unibus.history")
                                        .header("Unibus-First-Sequence")
                                        .map(Long::parseLong)
                                        .orElseThrow()
                                > 1);
    }

    private static RoomId idOf(String queue) {
        return Objects.requireNonNull(ROOMS.get(queue));
    }

    private static List<Path> blocks(String kind, String queue) throws IOException {
        Path stream = directory.resolve("data/jetstream/jetstream/HISTORY/streams/" + kind + idOf(queue));
        try (Stream<Path> files = Files.list(stream.resolve("msgs"))) {
            return files.filter(file -> file.toString().endsWith(".blk"))
                    .sorted()
                    .toList();
        }
    }

    /** Flips a bit in the record with an index among those whose subject contains a text; -1 means all of them. */
    private static void flip(String kind, String queue, String text, int index) throws IOException {
        int matches = 0;
        for (Path file : blocks(kind, queue)) {
            byte[] block = Files.readAllBytes(file);
            ByteBuffer fields = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0, length; at < block.length; at += length) {
                length = fields.getInt(at) & Integer.MAX_VALUE;
                String subject = new String(block, at + 22, fields.getShort(at + 20), UTF_8);
                if (!subject.isEmpty() && subject.contains(text) && (matches++ == index || index < 0)) {
                    block[at + length - 20] ^= 1;
                }
            }
            Files.write(file, block);
        }
        assertThat(matches).isGreaterThan(Math.max(0, index));
    }

    private static CommandRun run(String words) {
        return CommandRun.of(Stream.concat(
                        Stream.of(words.split(" ", -1)),
                        Stream.of(
                                "--url",
                                node.http().toString(),
                                "--identity",
                                directory.resolve("alice.seed").toString()))
                .toList());
    }

    private static List<JobRequest> requestsIn(JobQueue jobs) {
        return jobs.list().stream()
                .map(job -> jobs.find(job.id()).orElseThrow().request().orElseThrow())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"end, one", "block,", "catalog, one two", "checkpoint, one two"})
    void queueSaysThatItIsDamagedAndTheRestIsSaved(String queue, @Nullable String left) {
        assertThatThrownBy(() -> alice.room(queue).jobs().submit("wait", "three"))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.code()).isEqualTo("queue-damaged"))
                .hasMessageContaining("unibus job salvage");

        JobQueue target = create(queue + "2").jobs();
        alice.room(queue).salvageJobs().copyTo(target);

        assertThat(requestsIn(target).stream().filter(job -> job.service().equals("wait")))
                .map(job -> job.body().text())
                .containsExactly(left == null ? new String[0] : left.split(" ", -1));
    }

    @Test
    void rightsThatTheQueueHasNotAppliedAreNoSuccess() {
        CommandRun run = run("room allow unapplied --members-may read");

        assertThat(run.exitCode()).isOne();
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("the rights are signed, but");
    }

    @Test
    void queueThatWasNeverTrimmedNeedsNoListOfCheckpoints() {
        JobQueue jobs = alice.room("young").jobs();

        jobs.submit("wait", "three");

        assertThat(requestsIn(jobs).stream().filter(job -> job.service().equals("wait")))
                .map(job -> job.body().text())
                .containsExactly("one", "two", "three");
    }

    @Test
    void commandCopiesTheOpenJobsOnceAndAfterAConfirmation() {
        CommandRun refused = run("job submit middle wait more");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).containsOnlyOnce("is damaged").contains("(queue-damaged)");
        JobQueue target = create("middle2").jobs();

        CommandRun asking = run("job salvage middle middle2");
        assertThat(asking.err()).contains("Lost frames: 1", "failed (no)", "repeats its steps", "give --yes");
        assertThat(target.list()).isEmpty();
        assertThat(run("job salvage middle middle2 --yes")
                        .out()
                        .replaceAll(" +", " ")
                        .lines())
                .contains("jobs 3 0 1", "schedules 1 0 0");
        JsonObject again = JsonObject.parse(
                run("job salvage middle middle2 --yes --json").out().getBytes(UTF_8));

        assertThat(again.objects("jobs").stream().flatMap(job -> job.string("copy").stream()))
                .containsExactlyElementsOf(
                        target.list().stream().map(JobInfo::id).toList());
        List<JobRequest> copies = requestsIn(target);
        assertThat(copies).hasSize(3);
        assertThat(copies.get(0))
                .extracting(
                        JobRequest::key, JobRequest::at, JobRequest::priority, JobRequest::group, JobRequest::headers)
                .containsExactly(Optional.of("k"), Optional.of(DUE), 7, Optional.of("g"), Map.of("h", "v"));
        assertThat(copies.get(1).content().bytes()).isEqualTo(LARGE);
        assertThat(copies.get(2).body().text()).isEqualTo("of Bob");
        assertThat(copies.get(2).key().orElseThrow())
                .as("a guest must not get a key of the team")
                .isNotEqualTo("b");
        assertThat(target.schedules())
                .extracting(JobSchedule::name, JobSchedule::cron, JobSchedule::zone)
                .containsExactly(tuple("nightly", "0 3 * * *", "Europe/Berlin"));
    }

    @Test
    void lossBeforeTheCheckpointFailsOnlyItsJob() throws InterruptedException {
        JobQueue jobs = alice.room("content").jobs();
        assertThat(alice.room("content").salvageJobs().jobs())
                .extracting(JobInfo::error)
                .containsExactly(Optional.of("content-missing"), Optional.empty());
        assertThat(jobs.list(Set.of(JobPhase.DONE), 10)).as("from the archive").hasSize(2);
        jobs.work("wait", job -> job.reply(job.text()));

        assertThat(jobs.submit("wait", "three").await(HangLimit.DURATION).text())
                .isEqualTo("three");
        Polling.everyMillis(10)
                .await(
                        "the failure of the job",
                        () -> !jobs.find(jobBeforeCheckpoint)
                                .orElseThrow()
                                .details()
                                .errors()
                                .isEmpty());
        assertThat(jobs.find(jobBeforeCheckpoint)
                        .orElseThrow()
                        .details()
                        .errors()
                        .get(0)
                        .code())
                .isEqualTo("content-missing");
    }
}
