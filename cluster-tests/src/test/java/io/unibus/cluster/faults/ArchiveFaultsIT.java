package io.unibus.cluster.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.unibus.client.CallException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSearch;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.Proc;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.StoredRecord;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The archive of a queue on three nodes meets a full budget for files, a lost frame, and a forgotten worker of the last release. */
@Tag("alone")
final class ArchiveFaultsIT {
    private static final int BUDGET_MIB = 8;
    private static final String NO_SPACE = "--file-max-bytes";

    /** The ways in which a new member finds an ended job. */
    private enum Finding {
        WHOLE,
        WITHOUT_RESULT,
        LOST
    }

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final List<TeamJob> jobs = new ArrayList<>();

    @Test
    void fullBudgetStopsNoJobAndEachLossIsTold() throws IOException {
        try (TeamSite site = TeamSite.start(scenario, BUDGET_MIB + "M")) {
            site.createQueue();
            TeamSite.Worker first = site.newWorker().begin();
            JobQueue web = site.newManager();
            Await.until("the archive to lack space", HangLimit.DURATION, () -> {
                mail(web, 300_000);
                return lacksSpace(web);
            });
            mail(web, 300_000);
            site.trimAll();
            first.kill(); // with the jobs that it could not save
            site.newWorker().begin();

            Timeline.print("asking for a result that fits into the last quarter");
            assertThat(render(web, 1 << 20))
                    .succeedsWithin(HangLimit.DURATION)
                    .matches(result -> result.bytes().length == 1 << 20);
            Timeline.print("asking for a result for which the archive must give way");
            CompletableFuture<JobResult> large = render(web, 3 << 20);
            site.cutUntil("the large result", () -> {
                mail(web, 3_000); // so that the archive wants the freed space too
                return large.isDone();
            });
            assertThat(large.join().bytes()).hasSize(3 << 20);
            site.trimAll();

            JobQueue newcomer = site.newManager();
            List<Finding> findings =
                    jobs.stream().map(job -> findOrBeTold(newcomer, job)).toList();
            System.out.println("ArchiveFaultsIT: " + findings);
            assertThat(findings).containsAnyOf(Finding.WITHOUT_RESULT, Finding.LOST);
            assertThat(findings).containsAnyOf(Finding.WHOLE, Finding.WITHOUT_RESULT);
            assertThat(newcomer.stats().retention().warnings()).anyMatch(warning -> warning.contains("may be missing"));
        }
    }

    /** A checkpoint can pass an unsaved frame only while the archive has no space. */
    @Test
    void frameThatAllNodesHaveLostBecomesAToldGap() throws IOException {
        scenario.expectError(DamageReports.FINDING);
        scenario.expectError("Error applying stream entries"); // of a server that fetches without a leader
        try (TeamSite site = TeamSite.start(scenario, BUDGET_MIB + "M")) {
            site.createQueue();
            site.newWorker().begin();
            JobQueue web = site.newManager();
            TeamJob saved = mail(web, 3_000);
            awaitCheckpoint(site);
            StoredFile ballast = site.room().files().put("ballast", new ByteArrayInputStream(new byte[6 << 20]));
            TeamJob before = mail(web, 3_000);
            long lostFrame = site.log().getLastSequence() + 1;
            TeamJob hit = mail(web, 3_000);
            awaitCheckpoint(site);
            assertThat(lacksSpace(web)).isTrue();
            TeamJob after = mail(web, 3_000);

            site.endPeers();
            loseFrame(site.cluster(), site.logStream(), lostFrame);
            site.openQueue();
            Retries.change(
                    "the deletion", "file-not-found", () -> site.room().files().delete(ballast.id()));
            site.newWorker().begin();
            TeamJob later = mail(site.newManager(), 3_000);
            Timeline.print("trimming the log");
            site.trimAll();

            JobQueue newcomer = site.newManager();
            assertThat(List.of(saved, before, after, later))
                    .map(job -> findOrBeTold(newcomer, job))
                    .containsOnly(Finding.WHOLE);
            assertThat(findOrBeTold(newcomer, hit)).isEqualTo(Finding.LOST);
            assertThat(newcomer.stats().retention().jobsLostUntil()).isPresent();
            assertThat(lacksSpace(newcomer)).isFalse();
        }
    }

    /** A checkpoint of that worker would list no file of the archive, and the nodes would free them all. */
    @Test
    void workerOfTheLastReleaseThatSleepsThroughTheUpgradeHarmsNothing() throws IOException {
        try (TeamSite site = TeamSite.start(scenario, "1G")) {
            Unibus.Result created = scenario.unibus()
                    .run(released(site, "room create work --queue --history-bytes 8M"), HangLimit.DURATION);
            assertThat(created.exitCode()).as(created.errors()).isZero();
            site.openQueue();
            JobQueue owner = site.room().jobs();
            TeamJob.Open taken = TeamJob.submit(owner, TeamJob.withFirstRules(TeamWorker.MAIL, "taken-1"));
            Path begun = scenario.directory("begun");
            Path log = scenario.directory("forgotten.txt");
            ProcessBuilder serve = released(site, "serve work mail --jobs --concurrency 1");
            serve.command().addAll(List.of("--", "sh", "-c", "touch \"$0\"; sleep 600", begun.toString()));
            Process forgotten =
                    serve.redirectErrorStream(true).redirectOutput(log.toFile()).start();
            try {
                Await.until("the start of the job", HangLimit.DURATION, () -> Files.exists(begun));
                Proc sleeper = Proc.of(forgotten.pid()).orElseThrow();
                sleeper.pause();

                site.room().upgrade();
                site.newWorker().begin();
                TeamJob handedOver = taken.awaitDone();
                mail(owner, 3_000);
                site.trimAll();
                sleeper.resume();

                Await.until("the end of the worker", HangLimit.DURATION, () -> !forgotten.isAlive());
                assertThat(forgotten.exitValue()).isNotZero();
                assertThat(contentOf(log.toFile(), UTF_8)).contains("use a newer unibus");
                mail(owner, 3_000);
                site.trimAll();
                site.awaitOnlyListedFiles(owner);
                JobQueue newcomer = site.newManager();
                jobs.forEach(job -> job.requireFoundBy(newcomer));
                JobHandle found = newcomer.find(handedOver.id()).orElseThrow();
                handedOver.requireOutcome(TeamJob.outcomeOf(found));
                assertThat(found.info().attempts()).isEqualTo(2);
            } finally {
                forgotten.descendants().forEach(ProcessHandle::destroyForcibly);
                forgotten.destroyForcibly();
            }
        }
    }

    /** Has a job done whose content and result hardly compress. */
    private TeamJob mail(JobQueue queue, int bytes) {
        byte[] noise = new byte[bytes];
        random.nextBytes(noise);
        String filler = Base64.getEncoder().encodeToString(noise);
        TeamJob job = TeamJob.submit(queue, TeamJob.keyed(TeamWorker.MAIL, "mail-" + jobs.size(), filler))
                .awaitDone();
        jobs.add(job);
        return job;
    }

    private static CompletableFuture<JobResult> render(JobQueue queue, int bytes) {
        return queue.submit(TeamWorker.RENDER, Integer.toString(bytes)).result();
    }

    private static boolean lacksSpace(JobQueue queue) {
        return queue.stats().retention().warnings().stream().anyMatch(warning -> warning.contains(NO_SPACE));
    }

    /** Requires that a member finds a job with its result, or is told of a loss that includes it. */
    private static Finding findOrBeTold(JobQueue reader, TeamJob job) {
        Optional<JobHandle> found = reader.find(job.id());
        JobSearch search = reader.search(job.byTag());
        assertThat(search.hasNext()).as(job.label()).isEqualTo(found.isPresent());
        if (found.isEmpty()) {
            assertThat(search.loss()).as(job.label()).isPresent();
            assertThat(reader.submit(job.request()).id()).as("its key holds").isEqualTo(job.id());
            return Finding.LOST;
        }
        String outcome = TeamJob.outcomeOf(found.get());
        if (outcome.equals(CallException.EXPIRED)) {
            Instant end = found.get().details().ended().orElseThrow();
            assertThat(reader.stats().retention().valuesLostUntil())
                    .as(job.label())
                    .hasValueSatisfying(until -> assertThat(until).isAfterOrEqualTo(end));
            return Finding.WITHOUT_RESULT;
        }
        job.requireOutcome(outcome);
        return Finding.WHOLE;
    }

    /** Makes one cut, and waits for its checkpoint. */
    private static void awaitCheckpoint(TeamSite site) {
        long last = site.log().getLastSequence();
        site.cut();
        Await.until("a checkpoint", HangLimit.DURATION, () -> site.newestCheckpoint() > last);
    }

    /** Damages a frame on all three disks, and waits until the nodes serve the rest. */
    private static void loseFrame(Cluster cluster, String stream, long position) throws IOException {
        Timeline.print("damaging position " + position + " on all disks");
        cluster.nodes().forEach(cluster::awaitSafeToStop);
        cluster.stop();
        for (ClusterNode node : cluster.nodes()) {
            Path folder = node.dataDirectory().resolve("jetstream/jetstream/HISTORY/streams/" + stream);
            assertThat(StoredRecord.nearest(folder, position).orElseThrow().damage(DiskHarm.Way.FLIP, new Random(1)))
                    .isTrue();
            DamageReports.noteFlip(node, stream, position);
        }
        cluster.start();
        cluster.awaitReady();
    }

    /** Returns a command of the last release, which the owner runs. */
    private ProcessBuilder released(TeamSite site, String words) {
        Path tree = ReleasedTree.provide(scenario.unibus());
        ProcessBuilder builder = scenario.unibus().builder(List.of(words.split(" ", -1)));
        builder.command().set(0, tree.resolve("bin/unibus").toString());
        builder.command().addAll(List.of("--url=" + site.cluster().node(1).url(), "--identity=" + site.ownerSeed()));
        builder.environment()
                .put("UNIBUS_JAR", tree.resolve("node/target/unibus.jar").toString());
        builder.environment()
                .put("XDG_CONFIG_HOME", scenario.directory("config").toString());
        builder.environment().put("XDG_STATE_HOME", scenario.directory("state").toString());
        return builder;
    }
}
