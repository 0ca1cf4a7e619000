package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.ProblemException;
import io.unibus.client.Profile;
import io.unibus.client.RoomMessage;
import io.unibus.client.RoomSecret;
import io.unibus.client.UnibusClient;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.invitation.InvitationString;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.StepOption;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.bus.keys.KeyLogin;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens what each release really stored, and compares it with what that release itself read.
 *
 * <p>{@code node/src/test/resources/releases} has what a release really stored, with its snapshots and responses.
 * {@code dev/make-release-fixtures VERSION COMMIT} makes these archives, and this test opens them: add each release
 * here, in {@code ReleasedRunsIT}, {@code ReleasedHandlersIT} and {@code ReleasedStateDirectoryTest}. The messages and files of 0.1 to 0.7 expire from December 2036 on.
 */
final class ReleasedDataIT {
    private static final Duration QUESTION_TIME_OUT = Duration.ofDays(3650);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "0.0, sqlite",
        "0.0, kv",
        "0.1, sqlite",
        "0.1, kv",
        "0.2, sqlite",
        "0.2, kv",
        "0.3, sqlite",
        "0.3, kv",
        "0.4, sqlite",
        "0.4, kv",
        "0.5, sqlite",
        "0.5, kv",
        "0.6, sqlite",
        "0.6, kv",
        "0.7, sqlite",
        "0.7, kv"
    })
    void nodeHasTheRecordsOfTheRelease(String version, String store) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertSameAnswers(fixture, node);
            assertSameSnapshot(fixture, fixture.dataDir());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.0, sqlite",
        "0.0, kv",
        "0.1, sqlite",
        "0.1, kv",
        "0.2, sqlite",
        "0.2, kv",
        "0.3, sqlite",
        "0.3, kv",
        "0.4, sqlite",
        "0.4, kv",
        "0.5, sqlite",
        "0.5, kv",
        "0.6, sqlite",
        "0.6, kv",
        "0.7, sqlite",
        "0.7, kv"
    })
    void snapshotsAreImportedWhole(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + directory.resolve("sealed.unibus") + " --identity " + fixture.seed("alice")
                + " --data-dir " + restored);

        assertSameSnapshot(fixture, restored);
    }

    @ParameterizedTest
    @CsvSource({"0.0", "0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7"})
    void commandsReadADatabaseBeforeTheFirstStartAndLeaveItAsItIs(String version) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "sqlite", directory);
        Path database = fixture.dataDir().resolve("unibus.db");
        byte[] before = Files.readAllBytes(database);
        String users = fixture.answers().get(0).body();

        assertSameSnapshot(fixture, fixture.dataDir());
        assertThat(run("user list --json --data-dir " + fixture.dataDir())).isEqualTo(users);
        assertThat(run("user show DAVE --json --data-dir " + fixture.dataDir()))
                .contains("\"dave\"", "\"revoked\"")
                .isSubstringOf(users);

        assertThat(database).hasBinaryContent(before);
    }

    @ParameterizedTest
    @CsvSource({"0.0", "0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7"})
    void bucketsAreRescuedBeforeTheFirstStart(String version) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "kv", directory);

        String rescued =
                run("snapshot rescue " + directory.resolve("now.unibus") + " --json --data-dir " + fixture.dataDir());

        assertSameDigest(fixture, rescued);
    }

    @Test
    void bucketsOfLayoutOneAreBackedUpAndTakeChangesAfterTheirUpgrade() throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack("0.0", "kv", directory);

        try (TestNode node = fixture.startNode()) {
            String asAlice = " --url " + node.http() + " --identity " + fixture.seed("alice");
            run("room create team.new" + asAlice);
            run("room invite team.plain " + fixture.identity("bob").endpoint() + asAlice);
        }

        try (DirectoryStream<Path> backups = Files.newDirectoryStream(fixture.dataDir(), "before-upgrade-*")) {
            assertSameDigest(
                    fixture, run("snapshot verify " + backups.iterator().next() + " --json"));
        }
    }

    @ParameterizedTest
    @CsvSource({"0.0"})
    void databaseIsMigratedToAClusterBeforeTheFirstStart(String version) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "sqlite", directory);
        Path target = directory.resolve("target");

        try (TestNode node = TestNode.start(target, Map.of(NodeOption.STORE, "kv"))) {
            run("migrate-to-kv --db " + fixture.dataDir().resolve("unibus.db") + " --replicas 1 --nats-url "
                    + node.bus() + " --cluster-key " + target.resolve("cluster.key"));

            assertSameSnapshot(fixture, target);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.1, sqlite",
        "0.1, kv",
        "0.2, sqlite",
        "0.2, kv",
        "0.3, sqlite",
        "0.3, kv",
        "0.4, sqlite",
        "0.4, kv",
        "0.5, sqlite",
        "0.5, kv",
        "0.6, sqlite",
        "0.6, kv",
        "0.7, sqlite",
        "0.7, kv"
    })
    void peerReadsTheHistoryAndGoesOnAtItsSavedPosition(String version, String store) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        List<String> stored = storedMessages("history.jsonl");

        try (TestNode node = fixture.startNode();
                UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            BusRoom log = bob.room("team.log");
            List<String> read = new ArrayList<>();
            try (MessageHistory history = log.history(From.beginning())) {
                history.forEach(message -> read.add(describe(message)));
            }
            BlockingQueue<String> unread = new LinkedBlockingQueue<>();
            log.subscribe(From.saved("listen"), message -> unread.add(describe(message)));

            assertThat(read).hasSize(5).isEqualTo(stored);
            assertThat(unread.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(stored.get(3));
        }
    }

    @ParameterizedTest
    @CsvSource({"0.1, sqlite", "0.1, kv"})
    @SuppressWarnings("try") // closing a connection can be interrupted
    void historyIsConvertedAndGoesOn(String version, String store) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        BusKeys keys = BusKeys.user(ClusterKey.loadExisting(fixture.dataDir().resolve("cluster.key")), "HISTORY");

        try (TestNode node = fixture.startNode();
                Connection account = Nats.connect(node.bus(), new KeyLogin(keys));
                UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            Polling.everyMillis(10)
                    .await(
                            "the conversion",
                            () -> account.jetStreamManagement()
                                    .getStreamNames(BusSubjects.ALL_WRITTEN)
                                    .isEmpty());
            BusRoom log = bob.room("team.log");

            log.publish("after the upgrade").get(HangLimit.SECONDS, TimeUnit.SECONDS);

            try (MessageHistory history = log.history(From.beginning())) {
                assertThat(history).extracting(RoomMessage::text).hasSize(6).endsWith("after the upgrade");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7"})
    void clusterKeyGivesTheSameAuthority(String version) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "kv", directory);

        assertThat(run("ca --cluster-key " + fixture.dataDir().resolve("cluster.key")))
                .isEqualTo(Files.readString(directory.resolve("ca.pem")).strip());
    }

    @ParameterizedTest
    @CsvSource({
        "0.2, sqlite",
        "0.2, kv",
        "0.3, sqlite",
        "0.3, kv",
        "0.4, sqlite",
        "0.4, kv",
        "0.5, sqlite",
        "0.5, kv",
        "0.6, sqlite",
        "0.6, kv",
        "0.7, sqlite",
        "0.7, kv"
    })
    void profileJobsAndInvitationRemainUsable(String version, String store) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertJobsAreSalvaged(node);
            assertInvitationHolds(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.2, kv", "0.3, kv", "0.4, kv", "0.5, kv", "0.6, kv", "0.7, kv"})
    void snapshotRestoresMessagesJobsAndInvitation(String version, String store) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + fixture.snapshot() + " --data-dir " + restored);

        try (TestNode node = TestNode.start(restored, Map.of());
                UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"));
                MessageHistory history = bob.room("team.log").history(From.beginning())) {
            assertThat(history).map(message -> describe(message)).isEqualTo(storedMessages("history.jsonl"));
            assertJobsAreSalvaged(node);
            assertInvitationHolds(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.3, sqlite",
        "0.3, kv",
        "0.4, sqlite",
        "0.4, kv",
        "0.5, sqlite",
        "0.5, kv",
        "0.6, sqlite",
        "0.6, kv",
        "0.7, sqlite",
        "0.7, kv"
    })
    void queueSharedHistoryAndFileRemainUsable(String version, String store) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertSharedRoomContinues(fixture, node);
            assertQueueContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.3, kv", "0.4, kv", "0.5, kv", "0.6, kv", "0.7, kv"})
    void snapshotRestoresQueueSharedHistoryAndFile(String version, String store) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + fixture.snapshot() + " --data-dir " + restored);

        try (TestNode node = TestNode.start(restored, Map.of())) {
            assertSharedRoomContinues(fixture, node);
            assertQueueContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.4, sqlite", "0.4, kv", "0.5, sqlite", "0.5, kv", "0.6, sqlite", "0.6, kv", "0.7, sqlite", "0.7, kv"})
    void limitsHoldAndWaitingParentContinues(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertLimitsHold(fixture, node);
            assertFlowContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.4, kv", "0.5, kv", "0.6, kv", "0.7, kv"})
    void snapshotRestoresLimitsAndWaitingParent(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + fixture.snapshot() + " --data-dir " + restored);

        try (TestNode node = TestNode.start(restored, Map.of())) {
            assertLimitsHold(fixture, node);
            assertFlowContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.5, sqlite", "0.5, kv", "0.6, sqlite", "0.6, kv", "0.7, sqlite", "0.7, kv"})
    void questionsKeptFailuresAndNotesHold(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertShopContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.5, kv", "0.6, kv", "0.7, kv"})
    void snapshotRestoresQuestionsKeptFailuresAndNotes(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + fixture.snapshot() + " --data-dir " + restored);

        try (TestNode node = TestNode.start(restored, Map.of())) {
            assertShopContinues(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.7, sqlite", "0.7, kv"})
    void jobsOfTwoMembersInASharedHistoryAreSalvaged(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            String asAlice = " --url " + node.http() + " --identity " + fixture.seed("alice");
            assertThat(endedJobs("team.work" + asAlice))
                    .containsExactly("Alice: alice-done gave DONE", "Bob: bob-failed has failed");
            run("room create team.salvaged --queue" + asAlice);

            try (UnibusClient alice = UnibusClient.connect(node.http(), fixture.seed("alice"))) {
                JobQueue queue = alice.room("team.salvaged").jobs();
                queue.work("shout", job -> job.reply(job.text() + "!"));

                assertThat(alice.room("team.work").salvageJobs().copyTo(queue).values())
                        .map(copy -> copy.await(HangLimit.DURATION).text())
                        .containsExactly("alice-open!", "bob-open!");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.3, sqlite, team.queue, waiting",
        "0.6, kv, team.queue, waiting",
        "0.7, sqlite, team.basic, open",
        "0.7, kv, team.basic, open"
    })
    void plainQueueKeepsItsJobAndGainsFlowsWithTheNextLink(String version, String store, String room, String key) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode();
                UnibusClient alice = UnibusClient.connect(node.http(), fixture.seed("alice"))) {
            BusRoom queue = alice.room(room);
            assertThat(queue.jobs().list())
                    .filteredOn(job -> job.key().equals(Optional.of(key)))
                    .map(JobInfo::state)
                    .containsExactly(JobInfo.State.WAITING);
            assertThatThrownBy(() -> queue.values().put("model", "small"))
                    .isInstanceOfSatisfying(
                            ProblemException.class, e -> assertThat(e.code()).isEqualTo("queue-not-upgraded"));

            queue.rekey();

            queue.values().put("model", "small");
            try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
                JobQueue jobs = bob.room(room).jobs();
                jobs.work("shout", job -> job.reply(job.text() + "!"));
                assertThat(resultOf(jobs, key)).isEqualTo(key + "!");
                assertThat(bob.room(room).values().get("model").map(SharedValue::text))
                        .contains("small");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0.7, sqlite", "0.7, kv"})
    void resizedQueueKeepsItsLimitsAndJobs(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);

        try (TestNode node = fixture.startNode()) {
            assertResizeHolds(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.7, kv"})
    void snapshotRestoresAResizedQueue(String version, String store) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        Path restored = directory.resolve("restored");

        run("snapshot import " + fixture.snapshot() + " --data-dir " + restored);

        try (TestNode node = TestNode.start(restored, Map.of())) {
            assertResizeHolds(fixture, node);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.3, sqlite, 1", "0.4, kv, 2", "0.5, sqlite, 3", "0.6, kv, 3", "0.7, sqlite, 4", "0.7, kv, 4"})
    void upgradedQueuesFinishTheJobsThatWaited(String version, String store, int kinds) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, store, directory);
        List<String> queues =
                List.of("team.queue", "team.flows", "team.shop", "team.resized").subList(0, kinds);

        try (TestNode node = fixture.startNode()) {
            String asAlice = " --url " + node.http() + " --identity " + fixture.seed("alice");
            queues.forEach(
                    queue -> assertThat(run("room upgrade " + queue + asAlice)).contains("now has"));

            assertQueueContinues(fixture, node);
            List.<BiConsumer<ReleaseFixture, TestNode>>of(
                            ReleasedDataIT::assertFlowContinues,
                            ReleasedDataIT::assertShopContinues,
                            ReleasedDataIT::assertResizeHolds)
                    .subList(0, kinds - 1)
                    .forEach(check -> check.accept(fixture, node));
            try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
                assertThat(queues)
                        .map(queue -> bob.room(queue)
                                .jobs()
                                .submit(JobRequest.to("nobody").tenant("acme"))
                                .details()
                                .tenant())
                        .containsOnly(Optional.of("acme"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0.7"})
    void largeStepIsReplayedFromItsFile(String version) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "handlers", directory);
        String page = Files.readString(directory.resolve("page.txt"));

        try (TestNode node = fixture.startNode();
                UnibusClient alice = UnibusClient.connect(node.http(), fixture.seed("alice"))) {
            JobQueue jobs = alice.room("team.large").jobs();
            JobHandle large = jobs.submit(JobRequest.to("read").key("large"));
            jobs.work("read", job -> {
                String stored = job.step("page", () -> "a new page");
                job.waitForSignal("go");
                job.reply(stored.length() + (stored.equals(page) ? " as stored" : " of another page"));
            });

            large.signal("go", "yes");

            assertThat(large.await(HangLimit.DURATION).text()).isEqualTo("917505 as stored");
        }
    }

    /** Asserts that the queue takes more than its first size of 2 MiB, and less than its new one. */
    private static void assertResizeHolds(ReleaseFixture fixture, TestNode node) {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            BusRoom queue = bob.room("team.resized");
            JobQueue jobs = queue.jobs();
            jobs.work("shout", job -> job.reply(job.text() + "!"));

            assertThat(queue.info().policy().history()).contains(new HistoryPolicy(Duration.ofDays(3650), 4 << 20));
            assertThat(resultOf(jobs, "before")).isEqualTo("before!");
            assertThat(resultOf(jobs, "after")).isEqualTo("after!");
            JobRequest quarterOfAMebibyte = JobRequest.to("nobody").text("x".repeat(256 << 10));
            IntStream.range(0, 9).forEach(number -> jobs.submit(quarterOfAMebibyte));
            assertThatThrownBy(() -> IntStream.range(9, 16).forEach(number -> jobs.submit(quarterOfAMebibyte)))
                    .isInstanceOfSatisfying(
                            ProblemException.class, e -> assertThat(e.code()).isEqualTo("queue-full"));
        }
    }

    private static void assertShopContinues(ReleaseFixture fixture, TestNode node) {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"));
                UnibusClient alice = UnibusClient.connect(node.http(), fixture.seed("alice"))) {
            JobQueue jobs = bob.room("team.shop").jobs();
            OpenQuestion question = assertOneQuestionIsOpen(jobs);

            alice.room("team.shop").jobs().work("shop", ReleasedDataIT::continueInShop);

            assertAnswersCount(jobs, question);
            assertFailuresAreFinal(jobs);
            assertSwappedChildrenAreNoticed(jobs);
        }
    }

    /** Runs a job of {@code team.shop}. Unlike in the release, the payments would succeed, and the two texts have changed places. */
    private static void continueInShop(IncomingJob job) throws Exception {
        switch (job.text()) {
            case "refund" -> job.reply(askForRefund(job));
            case "order" -> job.reply(payOrder(job));
            case "texts" -> {
                job.spawn("first", JobRequest.to("shop").text("fr"));
                job.reply("the swap was not noticed");
            }
            default -> job.reply("a new result");
        }
    }

    private static String askForRefund(IncomingJob job) {
        JobQuestion refund = JobQuestion.of("refund", "Refund **order 17**?")
                .choices(List.of("Refund", "Decline"))
                .allow(List.of("Bob"))
                .timeout(QUESTION_TIME_OUT);
        JobAnswer decision = job.ask(refund).orElseThrow();
        return decision.text().equals("Refund")
                ? describe(decision)
                : describe(decision) + ", "
                        + describe(job.ask(JobQuestion.of("reason", "Why?")).orElseThrow());
    }

    private static String payOrder(IncomingJob job) throws Exception {
        String card;
        try {
            card = job.step("card", StepOption.KEEP_FAILURE, () -> "paid by card");
        } catch (CallException e) {
            card = e.code();
        }
        ChildJob pay = job.spawn("pay", JobRequest.to("shop").text("pay"));
        ChildOutcome outcome = job.joinOutcomes(List.of(pay), Optional.empty()).get(0);
        String bank = outcome.error().map(CallException::code).orElse("paid by the bank");
        return String.join(", ", card, bank, job.step("invoice", () -> "a new invoice"));
    }

    private static OpenQuestion assertOneQuestionIsOpen(JobQueue jobs) {
        List<OpenQuestion> questions = jobs.questions();
        assertThat(questions).singleElement().satisfies(question -> {
            assertThat(question.job()).isEqualTo(inShop(jobs, "open").id());
            assertThat(question.service()).isEqualTo("shop");
            assertThat(question.name()).isEqualTo("refund");
            assertThat(question.text()).isEqualTo("Refund **order 17**?");
            assertThat(question.choices()).containsExactly("Refund", "Decline");
            assertThat(question.allowed()).containsExactly("Bob");
            assertThat(question.mayAnswer()).isTrue();
            assertThat(question.deadline()).contains(question.asked().plus(QUESTION_TIME_OUT));
        });
        return questions.get(0);
    }

    private static void assertAnswersCount(JobQueue jobs, OpenQuestion question) {
        JobHandle open = inShop(jobs, "open");

        assertThat(open.answer("Refund", Optional.of("It was lost."), Optional.of(question.id())))
                .isTrue();

        assertThat(open.await(HangLimit.DURATION).text()).isEqualTo("Bob: Refund (It was lost.)");
        assertThat(inShop(jobs, "answered").await(HangLimit.DURATION).text())
                .isEqualTo("Bob: Decline (It was delivered.), Alice: Bob has signed for it.");
    }

    /** Asserts that a retry repeats neither payment. It reopens the child, whose failure only the note of the next step keeps. */
    private static void assertFailuresAreFinal(JobQueue jobs) {
        JobHandle order = inShop(jobs, "order");
        assertFails("no-stock", order);

        assertThat(order.retry()).isTrue();

        assertThat(order.await(HangLimit.DURATION).text()).isEqualTo("exit-3, declined, stored invoice");
    }

    /** Asserts that a replay compares the request of a child with the note of its result and with that of its sibling's spawn. */
    private static void assertSwappedChildrenAreNoticed(JobQueue jobs) {
        JobHandle texts = inShop(jobs, "texts");

        texts.signal("go", "yes");

        assertFails("child-changed", texts);
    }

    private static JobHandle inShop(JobQueue jobs, String key) {
        return jobs.submit(JobRequest.to("shop").key(key));
    }

    private static void assertFails(String code, JobHandle job) {
        assertThatThrownBy(() -> job.await(HangLimit.DURATION))
                .isInstanceOfSatisfying(
                        CallException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private static void assertLimitsHold(ReleaseFixture fixture, TestNode node) {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            BusRoom limited = bob.room("team.limited");

            assertThat(limited.rights().of(bob.endpoint())).isEqualTo(MemberRights.parse("call"));
            assertThat(limited.rights().of(fixture.identity("carol").endpoint()))
                    .isEqualTo(MemberRights.parse("send,serve:search"));
            assertThatThrownBy(() -> limited.publish("not allowed"))
                    .isInstanceOfSatisfying(
                            ProblemException.class, e -> assertThat(e.code()).isEqualTo("right-missing"));
        }
    }

    /** Asserts that the parent finds its step, its child and its signal. This handler would store other texts. */
    private static void assertFlowContinues(ReleaseFixture fixture, TestNode node) {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            BusRoom queue = bob.room("team.flows");
            JobQueue jobs = queue.jobs();
            jobs.work("report", job -> {
                String draft = job.step("draft", () -> "a new draft");
                ChildJob child = job.spawn("page", JobRequest.to("shout").text("a new page"));
                String page = job.join(List.of(child)).get(0).text();
                JobSignal approval = job.waitForSignal("approve");
                String sender = approval.senderName().orElseThrow().value();
                job.reply(String.join(", ", draft, page, approval.text(), sender));
            });
            jobs.work("shout", job -> job.reply(job.text() + "!"));

            assertThat(jobs.submit(JobRequest.to("report").key("parent"))
                            .await(HangLimit.DURATION)
                            .text())
                    .isEqualTo("stored draft, stored page!, yes, Alice");
            assertThat(resultOf(jobs, "early")).isEqualTo("early!");
            SharedValue model = queue.values().get("settings/model").orElseThrow();
            assertThat(model.text()).isEqualTo("small");
            assertThat(model.writer()).isEqualTo(bob.endpoint());
            assertThat(queue.values().put(model.name(), "large", model.version()))
                    .isGreaterThan(model.version());
        }
    }

    private void assertSharedRoomContinues(ReleaseFixture fixture, TestNode node) throws Exception {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            BusRoom shared = bob.room("team.shared");
            shared.publish("after the upgrade").get(HangLimit.SECONDS, TimeUnit.SECONDS);

            List<RoomMessage> read = new ArrayList<>();
            try (MessageHistory history = shared.history(From.beginning())) {
                history.forEach(read::add);
            }
            assertThat(read)
                    .as("three texts, the file's announcement, and the new text")
                    .hasSize(5);
            assertThat(read.subList(0, 3)).map(message -> describe(message)).isEqualTo(storedMessages("shared.jsonl"));
            assertThat(read.get(4).text()).isEqualTo("after the upgrade");
            assertThat(shared.files().list())
                    .singleElement()
                    .satisfies(file -> assertThat(shared.files().download(file.id(), directory.resolve(file.id())))
                            .hasSameBinaryContentAs(directory.resolve("report.txt")));
        }
    }

    /** Asserts that the jobs before and after the checkpoint run. The log no longer has the frames before it. */
    private void assertQueueContinues(ReleaseFixture fixture, TestNode node) throws IOException {
        try (UnibusClient bob = UnibusClient.connect(node.http(), fixture.seed("bob"))) {
            JobQueue jobs = bob.room("team.queue").jobs();
            jobs.work("shout", job -> job.reply(job.text() + "!"));
            jobs.work("write", job -> job.reply(job.step("draft", () -> "a new draft")));
            jobs.work("copy", job -> job.replyWith(job.content()));

            assertThat(resultOf(jobs, "waiting")).isEqualTo("waiting!");
            assertThat(resultOf(jobs, "late")).isEqualTo("late!");
            assertThat(jobs.submit(JobRequest.to("write").key("stepped"))
                            .await(HangLimit.DURATION)
                            .text())
                    .isEqualTo("stored draft");
            assertThat(jobs.schedules())
                    .map(schedule -> List.of(schedule.name(), schedule.service(), schedule.cron(), schedule.zone()))
                    .containsExactly(List.of("leap", "report", "0 9 29 2 *", "Europe/Berlin"));
            if (fixture.store().equals("kv")) {
                assertThat(directory.resolve("large.txt"))
                        .hasBinaryContent(jobs.submit(JobRequest.to("copy").key("large"))
                                .await(HangLimit.DURATION)
                                .bytes());
            }
        }
    }

    private List<String> storedMessages(String file) throws IOException {
        return Files.readAllLines(directory.resolve(file)).stream()
                .map(line -> describe(json(line)))
                .toList();
    }

    /** Asserts that the ended jobs of a history keep their outcomes, and that the open ones run in a queue. */
    private void assertJobsAreSalvaged(TestNode node) throws IOException {
        Path profile = directory.resolve("people/erin");
        String asErin = " --profile " + profile + " --url " + node.http();
        List<String> listed = JsonObject.parseArray(Files.readAllBytes(directory.resolve("jobs.json"))).stream()
                .map(ReleasedDataIT::describeListed)
                .toList();

        assertThat(endedJobs("team.jobs" + asErin)).containsExactly("erin: done gave DONE", "erin: failed has failed");
        run("room create team.salvaged --queue" + asErin);
        run("job salvage team.jobs team.salvaged --yes" + asErin);

        try (UnibusClient erin = UnibusClient.builder(Profile.load(profile).update(List.of(node.http()), List.of()))
                .connect()) {
            assertThat(erin.room("team.jobs").salvageJobs().jobs())
                    .map(job -> describe(job))
                    .hasSize(4)
                    .isEqualTo(listed);
            JobQueue copies = erin.room("team.salvaged").jobs();
            assertThat(copies.list()).map(job -> job.key().orElseThrow()).containsExactly("running", "waiting");
            copies.work("shout", job -> job.reply(job.text() + "!"));

            assertThat(resultOf(copies, "waiting")).isEqualTo("waiting!");
            assertThat(resultOf(copies, "running")).isEqualTo("running!");
        }
    }

    /** Returns the submitter, the content and the outcome of each ended job of a history. */
    private static List<String> endedJobs(String roomAndOptions) {
        return run("job salvage --ended " + roomAndOptions)
                .lines()
                .map(ReleasedDataIT::json)
                .map(job -> job.requiredString("submitter_name") + ": " + textOf(job, "content")
                        + job.string("error")
                                .map(code -> " has " + code)
                                .orElseGet(() -> " gave " + textOf(job, "result")))
                .toList();
    }

    private static String textOf(JsonObject job, String part) {
        return job.object(part).orElseThrow().requiredString("text");
    }

    /** Describes a job that a release has listed. A running one now counts as waiting. */
    private static String describeListed(JsonObject job) {
        return List.of(
                        job.requiredString("id"),
                        job.requiredString("service"),
                        job.string("key"),
                        job.requiredString("state")
                                .replace("running", "waiting")
                                .toUpperCase(Locale.ROOT),
                        job.string("error"),
                        job.requiredLong("attempts"),
                        job.requiredLong("max_attempts"),
                        job.requiredInstant("submitted_at"),
                        job.requiredString("submitter_name"))
                .toString();
    }

    private static String resultOf(JobQueue jobs, String key) {
        return jobs.submit(JobRequest.to("shout").key(key))
                .await(HangLimit.DURATION)
                .text();
    }

    /** Asserts that the invitation admits its joiner. No invitation lasts more than a year: after that it must be refused. */
    private void assertInvitationHolds(ReleaseFixture fixture, TestNode node) throws IOException {
        InvitationString invitation = InvitationString.parse(Files.readString(directory.resolve("invitation.txt")));
        Identity.create(fixture.seed("frank"));

        try (UnibusClient alice = UnibusClient.connect(node.http(), fixture.seed("alice"));
                UnibusClient frank = UnibusClient.connect(node.http(), fixture.seed("frank"))) {
            assertThat(invitation.room()).contains(alice.room("team.jobs").id());
            assertThat(alice.invitationStrings().list())
                    .map(InvitationInfo::id)
                    .hasSize(2)
                    .contains(invitation.id());
            if (invitation.expiresAt().isAfter(Instant.now())) {
                assertThat(frank.invitationStrings().redeem(invitation)).contains(new Handle("frank"));
                assertThat(frank.invitationStrings().awaitAdmission(invitation, HangLimit.DURATION))
                        .isTrue();
            } else {
                assertThatThrownBy(() -> frank.invitationStrings().redeem(invitation))
                        .isInstanceOfSatisfying(
                                ProblemException.class,
                                e -> assertThat(e.code()).isEqualTo("invitation-expired"));
            }
        }
    }

    private void assertSameAnswers(ReleaseFixture fixture, TestNode node) throws Exception {
        int keys = 0;
        for (ReleaseFixture.Answer then : fixture.answers()) {
            HttpRequest request = HttpRequest.newBuilder(node.http().resolve(then.path()))
                    .header(
                            "Unibus-Endpoint",
                            fixture.identity(then.caller()).endpoint().nkey())
                    .timeout(HangLimit.DURATION)
                    .build();
            HttpResponse<String> now = http.send(request, HttpResponse.BodyHandlers.ofString());

            assertThat(now.statusCode()).as("%s", then).isEqualTo(then.status());
            if (then.status() == 200) {
                Json old = Json.parse(then.body());
                assertThat(withoutLaterFields(Json.parse(now.body()), old))
                        .as("%s", then)
                        .isEqualTo(old);
                if (then.path().contains("/keys/")) {
                    RoomKey key = RoomKey.fromJson(json(now.body()));
                    RoomId room = new RoomId(then.path().split("/", -1)[2]);
                    RoomSecret.open(key.sealedKey(), room, key.epoch(), fixture.identity(then.caller()));
                    keys++;
                }
            }
        }
        assertThat(keys).as("keys that were opened").isGreaterThanOrEqualTo(6);
    }

    /** Leaves out the fields that the release did not send, at any depth. */
    private static Json withoutLaterFields(Json now, Json then) {
        if (now instanceof JsonMap object && then instanceof JsonMap old) {
            Map<String, Json> kept = new LinkedHashMap<>(object.fields());
            kept.keySet().retainAll(old.fields().keySet());
            kept.replaceAll(
                    (name, value) -> withoutLaterFields(value, old.get(name).orElseThrow()));
            return JsonMap.of(kept);
        }
        if (now instanceof Json.Array array
                && then instanceof Json.Array old
                && array.values().size() == old.values().size()) {
            return Json.array(IntStream.range(0, old.values().size())
                    .mapToObj(i -> withoutLaterFields(
                            array.values().get(i), old.values().get(i)))
                    .toList());
        }
        return now;
    }

    private void assertSameSnapshot(ReleaseFixture fixture, Path dataDir) {
        assertSameDigest(
                fixture, run("snapshot export " + directory.resolve("now.unibus") + " --json --data-dir " + dataDir));
    }

    private static void assertSameDigest(ReleaseFixture fixture, String now) {
        String then = run("snapshot verify " + fixture.snapshot() + " --json");

        assertThat(json(now).requiredString("digest")).isEqualTo(json(then).requiredString("digest"));
    }

    private static String describe(JsonObject message) {
        return String.join(
                " ",
                message.requiredString("id"),
                message.requiredString("sender_name"),
                message.requiredString("sent_at"),
                Long.toString(message.requiredLong("position")),
                message.requiredString("text"));
    }

    private static String describe(RoomMessage message) {
        return String.join(
                " ",
                message.id(),
                message.senderName().orElseThrow().value(),
                message.sentAt().toString(),
                Long.toString(message.position().orElseThrow()),
                message.text());
    }

    private static String describe(JobInfo job) {
        return List.of(
                        job.id(),
                        job.service(),
                        job.key(),
                        job.state(),
                        job.error(),
                        job.attempts(),
                        job.maxAttempts(),
                        job.submitted(),
                        job.submitterName().orElseThrow().value())
                .toString();
    }

    private static String describe(JobAnswer answer) {
        return answer.senderName().orElseThrow().value() + ": " + answer.text()
                + answer.comment().map(comment -> " (" + comment + ")").orElse("");
    }

    private static JsonObject json(String text) {
        return JsonObject.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String run(String words) {
        CommandRun run = CommandRun.of(words);
        assertThat(run.exitCode()).as("%s: %s", words, run.err()).isZero();
        return run.out().strip();
    }
}
