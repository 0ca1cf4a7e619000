package io.unibus.cli.job;

import static io.unibus.cli.call.ServiceScene.exitCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.MemberRights;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that explain a queue, change many of its jobs, and create its successor. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class QueueUpkeepIT {
    @TempDir
    private static Path directory;

    private static ServiceScene scene;

    @BeforeAll
    static void start() {
        scene = new ServiceScene(directory);
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void waitSaysThatNoWorkerTakesTheService() throws Exception {
        JobQueue jobs = scene.queue("typo", 1 << 20).jobs();
        jobs.work("publish", job -> {});

        Process wait = scene.start("bob", "job submit typo pubish --wait x");

        assertThat(wait.errorReader(UTF_8).readLine()).startsWith("waiting for job");
        assertThat(wait.errorReader(UTF_8).readLine()).endsWith("no worker takes pubish; workers take publish");
        jobs.work("pubish", job -> {});
        assertThat(exitCode(wait)).isZero();
    }

    @Test
    void readerExportsEachMetricOfTheAlertsAndTheDashboard() throws Exception {
        BusRoom queue = scene.queue("watched", 1 << 20);
        queue.allow(endpointOf("bob"), MemberRights.READ);
        queue.jobs().work("mail", job -> {});
        queue.jobs().submit("lonely", "x");
        String queries = Files.readString(Path.of("../docs/operation/alerts.yaml"))
                + Files.readString(Path.of("../docs/operation/grafana.json"));

        assertThat(run("bob", "job stats watched --prometheus", 0))
                .contains("unibus_queue_slots{room=\"watched\",service=\"lonely\"} 0")
                .contains(Pattern.compile("unibus_queue_\\w+")
                        .matcher(queries)
                        .results()
                        .map(name -> "\n" + name.group() + "{")
                        .toList());
    }

    @Test
    void fiftyThousandJobsAreCancelledAfterAConfirmation() {
        BusRoom queue = scene.queue("many", 64 << 20);
        queue.allow(endpointOf("bob"), MemberRights.parse("read,call"));
        JobQueue jobs = queue.jobs();
        jobs.submitAll(Collections.nCopies(50_000, JobRequest.to("mail").delay(Duration.ofDays(1))));
        String kept = jobs.submit("mail", "due").id();
        String cancel = "job cancel many --state delayed --service mail";

        assertThat(run("alice", "job stats many", 0)).contains("unibus " + cancel);
        assertThat(run("alice", cancel, 2)).contains("cancel 50000 delayed jobs of mail", "--yes");
        assertThat(run("bob", cancel + " --yes", 1)).contains("50000 jobs are left out");
        assertThat(run("alice", cancel + " --yes", 0)).contains("cancelled 50000 delayed jobs of mail");
        assertThat(jobs.list()).extracting(JobInfo::id).containsExactly(kept);
    }

    @Test
    void unclearFilterIsRefused() {
        for (String filter : List.of(
                "",
                "--state wating --service a",
                "--state= --service a",
                "--phase=, --service a",
                "--state failed",
                "3fa9c1 --service a")) {
            assertThat(run("alice", "job cancel team --yes " + filter, 2)).contains("--state");
        }
    }

    @Test
    void moveCreatesTheQueueWithItsMembersExceptRevokedOnes() {
        BusRoom old = scene.queue("old", 1 << 20);
        old.allowByDefault(MemberRights.READ);
        old.allow(endpointOf("bob"), MemberRights.parse("read,serve:mail"));
        old.values().put("counter", "7");
        String members = run("alice", "room members old", 0);
        assertThat(members).contains("read,serve:mail", "read,call,send,serve");
        Endpoint revoked = Identity.create(directory.resolve("carol.seed")).endpoint();
        old.invite(revoked, MemberRole.OWNER, Optional.empty());
        onHost("user", "add", revoked.nkey(), "--handle", "carol");
        onHost("user", "revoke", revoked.nkey());
        String move = "job move old new --history-bytes 2M";

        assertThat(run("alice", move, 2)).contains("2097152 bytes, a history of 1h", "revoked, so left out");
        assertThat(run("alice", "job move old new --yes", 1)).contains("give --create");
        assertThat(run("alice", move + " --yes", 0)).contains("Ended jobs stay behind in old");
        run("alice", move + " --yes", 0);

        assertThat(withoutTimes(run("alice", "room members new", 0))).isEqualTo(withoutTimes(members));
        assertThat(run("bob", "value list new", 0)).contains("counter");
    }

    @Test
    void moveCompletesItsOwnQueueAndRefusesAnyOther() {
        scene.queue("source", 1 << 20);
        String create = "room create --queue --history 1h --history-bytes 1M ";
        run("bob", create + "planted", 0);
        run("bob", "room invite planted --owner " + endpointOf("alice"), 0);
        run("alice", create + "private", 0);
        run("alice", "job submit private secret x", 0);
        run("alice", create + "begun", 0);

        assertThat(run("alice", "job move source planted --create --yes", 1)).contains("you have not created it");
        assertThat(run("alice", "job move source private --create --yes", 1)).contains("is in use");
        run("alice", "job move source begun --create --yes", 0);
        assertThat(run("bob", "room list", 0)).contains("begun").doesNotContain("private");
    }

    private static String withoutTimes(String table) {
        return table.replaceAll("\\d{4}-\\S+", "").replaceAll(" +", " ");
    }

    private static Endpoint endpointOf(String person) {
        return Identity.load(directory.resolve(person + ".seed")).endpoint();
    }

    private static void onHost(String... words) {
        CommandRun run =
                CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--data-dir=" + directory.resolve("data")))
                        .toList());
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    /** Returns both outputs of a command. */
    private static String run(String person, String words, int exitCode) {
        CommandRun run = scene.run(person, words);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run.out() + run.err();
    }
}
