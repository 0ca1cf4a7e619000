package io.unibus.cluster.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.ConversationTurn;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.RoomConversations;
import io.unibus.cluster.DevRun;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.node.ReleaseFixture;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Continues the runs, conversations and archives that each release really stored, and starts its folder of {@code unibus dev}.
 * The worker is the Python program that the release ran, with the library of this build. Its new work would give other results.
 */
final class ReleasedRunsIT {
    private static final String QUEUE = "team.runs";
    private static final String RACE_RESULT = "offer won, stored quote";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @BeforeEach
    void assumePython() {
        tools.assumePython();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6", "0.7"})
    void decisionsTurnsAndArchiveContinue(String version) throws Exception {
        ReleaseFixture fixture = unpack(version, "sqlite");
        URI node = startNode(fixture.dataDir(), "sqlite");

        assertArchiveContinues(fixture, node, finishRuns(fixture, node));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6", "0.7"})
    void bucketsHoldTheSameRuns(String version) throws Exception {
        ReleaseFixture fixture = unpack(version, "kv");
        URI node = startNode(fixture.dataDir(), "kv");

        assertArchiveContinues(fixture, node, finishRuns(fixture, node));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6", "0.7"})
    void snapshotRestoresDecisionsAndTurns(String version) throws Exception {
        ReleaseFixture fixture = unpack(version, "kv");
        Path restored = scenario.directory("restored");

        Unibus.runInProcess("snapshot", "import", fixture.snapshot().toString(), "--data-dir=" + restored);

        finishRuns(fixture, startNode(restored, "sqlite"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6", "0.7"})
    void devFolderKeepsItsProfileValueAndParkedJob(String version) throws Exception {
        Path project = unpack(version, "dev").directory();
        ProcessBuilder command =
                tools.builder(List.of(Unibus.root().resolve("bin/unibus").toString(), "dev", "--no-browser", "--"));
        command.command().addAll(List.of("python3", "worker.py", "team.jobs", "new"));
        scenario.expectError("address already in use"); // another test may have the ports of the release

        DevRun dev = DevRun.start(scenario, command.directory(project.toFile()));
        dev.awaitLink();

        Profile profile = Profile.load(project.resolve(".unibus-dev/profile"));
        try (UnibusClient developer = UnibusClient.builder(profile).connect()) {
            assertThat(developer.room("team.jobs").values().get("settings/model"))
                    .hasValueSatisfying(model -> assertThat(model.text()).isEqualTo("small"));
            assertThat(resultAfterGo(find(developer.room("team.jobs").jobs(), "race", "race")))
                    .isEqualTo(RACE_RESULT);
        }
        dev.stop();
    }

    private ReleaseFixture unpack(String version, String store) {
        return ReleaseFixture.unpack(version, store, scenario.directory("fixture"));
    }

    private URI startNode(Path data, String store) {
        return scenario.aNode()
                .in(data)
                .with("--name", "fixture", "--store", store, "--bus-auth", "off")
                .start()
                .awaitReady()
                .http();
    }

    /** Lets the open jobs end as the release has decided. Returns the ids of all jobs that the release has not archived. */
    private List<String> finishRuns(ReleaseFixture fixture, URI node) throws IOException {
        try (UnibusClient bob = UnibusClient.connect(node, fixture.seed("bob"))) {
            JobQueue jobs = bob.room(QUEUE).jobs();
            assertStoredTurns(jobs.conversations());
            JobHandle race = find(jobs, "race", "race");
            JobHandle pay = find(jobs, "pay", "pay");
            JobHandle refund = find(jobs, "support", "refund");

            DevRun worker = startWorker(fixture, node);
            Unibus.runInProcess(as(fixture.seed("alice"), node, "job", "answer", QUEUE, refund.id(), "Approve"));

            assertThat(resultAfterGo(race)).isEqualTo(RACE_RESULT);
            assertThat(resultAfterGo(pay)).isEqualTo("stored order, stored invoice");
            assertThat(refund.await(HangLimit.DURATION).text())
                    .isEqualTo("new summary of stored greeting, 50000, stored plan, stored lamp, new refund");
            assertThat(jobs.conversations().turns("anna"))
                    .map(ReleasedRunsIT::describe)
                    .last()
                    .asString()
                    .startsWith("FINISHED refund: stored plan\n\nnew summary")
                    .endsWith("[lookup(17) DONE, refund(48) DONE]");
            worker.stop();
            assertThat(worker.printed().lines())
                    .as("the advice for an old queue, and no warning of a replay")
                    .singleElement()
                    .asString()
                    .contains("unibus room upgrade " + QUEUE);
            return List.of(find(jobs, "support", "fail").id(), race.id(), pay.id(), refund.id());
        }
    }

    private static void assertStoredTurns(RoomConversations conversations) {
        assertThat(conversations.list())
                .map(each -> each.group() + " " + each.service() + " " + each.turns())
                .containsExactlyInAnyOrder("anna support 2", "ben support 1");
        assertThat(conversations.turns("anna"))
                .map(ReleasedRunsIT::describe)
                .containsExactly(
                        "FINISHED hello: stored greeting []",
                        "OPEN refund: stored plan [lookup(17) DONE, refund(48) ASKING]");
        assertThat(conversations.turns("ben"))
                .map(ReleasedRunsIT::describe)
                .containsExactly("INTERRUPTED fail: stored plan [lookup(17) DONE]");
    }

    private DevRun startWorker(ReleaseFixture fixture, URI node) throws IOException {
        ProcessBuilder worker = tools.builder(List.of("python3", "worker.py", QUEUE, "new"));
        worker.environment().put("UNIBUS_URL", node.toString());
        worker.environment().put("UNIBUS_IDENTITY", fixture.seed("alice").toString());
        return DevRun.start(scenario, worker.directory(fixture.directory().toFile()));
    }

    /** Asserts that the archive gains each later job once. After a rotation, only its cursor can tell where to go on. */
    private static void assertArchiveContinues(ReleaseFixture fixture, URI node, List<String> laterJobs)
            throws IOException {
        Path archive = fixture.directory().resolve("runs.jsonl");
        Path rotated = archive.resolveSibling("rotated.jsonl");
        Files.copy(archive.resolveSibling("runs.jsonl.cursor"), archive.resolveSibling("rotated.jsonl.cursor"));
        List<String> stored = Files.readAllLines(archive);

        for (Path file : List.of(archive, rotated)) {
            Unibus.runInProcess(as(fixture.seed("bob"), node, "job", "list", QUEUE, "--archive=" + file));
        }

        List<String> added = Files.readAllLines(rotated);
        assertThat(stored).singleElement().asString().contains("stored greeting");
        assertThat(added)
                .map(line ->
                        JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)).requiredString("id"))
                .containsExactlyInAnyOrderElementsOf(laterJobs);
        assertThat(Files.readAllLines(archive))
                .isEqualTo(Stream.concat(stored.stream(), added.stream()).toList());
    }

    private static String[] as(Path seed, URI node, String... words) {
        return Stream.concat(Stream.of(words), Stream.of("--url=" + node, "--identity=" + seed))
                .toArray(String[]::new);
    }

    private static JobHandle find(JobQueue jobs, String service, String key) {
        return jobs.submit(JobRequest.to(service).key(key));
    }

    private static String resultAfterGo(JobHandle job) {
        job.signal("go", "yes");
        return job.await(HangLimit.DURATION).text();
    }

    private static String describe(ConversationTurn turn) {
        List<String> calls = turn.calls().stream()
                .map(call -> call.tool() + "(" + call.arguments() + ") " + call.state())
                .toList();
        return turn.state() + " " + turn.input() + ": " + turn.text() + " " + calls;
    }
}
