package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.cluster.Await;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Timeline;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A team's queue on three nodes keeps its promises while workers and nodes are killed, and through rekeys and a restore.
 * {@code -Dunibus.seed=N} picks other jobs and victims.
 *
 * <p>Long variant: {@code -Dunibus.rounds=10} (workers and a node are killed in each round).
 */
@Tag("alone")
final class TeamChaosIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void promisesHoldThroughKillsRekeysAndARestore() throws IOException {
        try (TeamSite site = TeamSite.start(scenario, "1G")) {
            site.createQueue();
            BusRoom websRoom = site.newManagersRoom();
            JobQueue web = websRoom.jobs();
            List<String> firstFiles = raceForTheFirstSegment(site, websRoom);
            String backup = scenario.directory("backup.unibus").toString();
            List<TeamJob> backedUp;
            List<TeamJob> all = new ArrayList<>();

            assertThat(web.pause(TeamWorker.REPORT)).isTrue();
            List<TeamJob.Open> reports = IntStream.range(0, 3)
                    .mapToObj(i -> TeamJob.submit(web, TeamJob.keyed(TeamWorker.REPORT, "report-" + i, "")))
                    .toList();
            try (TeamTraffic traffic = TeamTraffic.start(web, site.newManager(), random)) {
                for (int round = 0; round < Settings.rounds(); round++) {
                    strike(site, traffic);
                }
                backedUp = traffic.ended();
                Timeline.print("making a backup");
                traffic.goOn();
                site.cluster().operate(site.cluster().anyNode(random), "snapshot", "export", backup);
                assertThat(site.events()).noneMatch(event -> event.service().equals(TeamWorker.REPORT));
                assertThat(Retries.value("the resume", () -> web.resume(TeamWorker.REPORT)))
                        .isTrue();
                reports.forEach(report -> all.add(report.awaitDone()));
                traffic.awaitProgress("after the backup");
                traffic.stop();
                all.addAll(traffic.ended());
            }
            TeamJob tooLate = mail(web, "late-1");
            all.add(tooLate);

            JobQueue newcomer = requireArchived(site, web, all);
            new TeamJudge(site.events(), all, newcomer).requireAllPromises();
            assertThat(site.files().stream().map(StoredFile::id))
                    .as("the first segment was absorbed, and its rivals were freed")
                    .doesNotContainAnyElementsOf(firstFiles);
            System.out.printf(
                    "TeamChaosIT: %d jobs, %d of them in the backup, %d effects%n",
                    all.size(), backedUp.size(), site.events().size());

            restore(site, backup);
            judgeRestored(site, backedUp, reports, tooLate);
        }
    }

    /** Lets three workers find the same unsaved cut, and pauses the first uploader until it has a rival. Returns their files. */
    private static List<String> raceForTheFirstSegment(TeamSite site, BusRoom web) throws IOException {
        List<TeamSite.Worker> rivals = List.of(site.newWorker(), site.newWorker(), site.newWorker());
        site.closeQueue();
        for (int i = 0; i < 2; i++) { // the second makes a cut
            assertThat(web.jobs()
                            .submit("nobody", "x".repeat(TeamSite.HALF_A_CUT))
                            .cancel())
                    .isTrue();
        }
        rivals.forEach(TeamSite.Worker::awaitReady);
        rivals.forEach(TeamSite.Worker::begin);
        StoredFile first = Await.value(
                "an upload",
                HangLimit.DURATION,
                () -> web.files().listAll().stream().findFirst());
        Proc uploader = rivals.stream()
                .filter(worker -> worker.endpoint().equals(first.sender()))
                .flatMap(worker -> Proc.of(worker.process().pid()).stream())
                .findFirst()
                .orElseThrow();
        uploader.pause();
        StoredFile second = Await.value(
                "the upload of a rival",
                HangLimit.DURATION,
                () -> web.files().listAll().stream()
                        .filter(file -> !file.sender().equals(first.sender()))
                        .findFirst());
        uploader.resume();
        site.openQueue();
        return List.of(first.id(), second.id());
    }

    private void strike(TeamSite site, TeamTraffic traffic) throws IOException {
        traffic.awaitProgress("before the faults");
        TeamSite.Worker undoing = replaceWorker(site, traffic, TeamEvent::isUndo);
        Timeline.print("removing the killed worker, which is a rekey");
        Retries.change("the removal", "member-not-found", () -> site.room().remove(undoing.endpoint()));
        traffic.awaitProgress("after the removal");

        ClusterNode victim = site.cluster().anyNode(random);
        site.cluster().awaitSafeToStop(victim);
        traffic.goOn();
        Await.pause(Duration.ofMillis(random.nextInt(1_000)));
        Timeline.print("killing " + victim);
        victim.killHost();
        traffic.awaitProgress("as " + victim + " dies");
        Timeline.print("rekeying without " + victim);
        Retries.value("a rekey", () -> {
            site.room().rekey();
            return site;
        });
        traffic.awaitProgress("without " + victim);
        victim.restart();
        site.cluster().awaitRecovered();

        String service = random.nextBoolean() ? TeamWorker.MAIL : TeamWorker.INDEX;
        replaceWorker(
                site,
                traffic,
                event -> event.service().equals(service) && event.action().equals(TeamEvent.BEGIN));
        traffic.awaitProgress("after the faults");
    }

    /** Kills the next worker that begins some work, starts a new member in its place, and returns the dead one. */
    private static TeamSite.Worker replaceWorker(TeamSite site, TeamTraffic traffic, Predicate<TeamEvent> work)
            throws IOException {
        int before = site.events().size();
        traffic.goOn();
        TeamEvent event = Await.value("a worker to be busy", HangLimit.DURATION, () -> {
            Await.pause(Duration.ofMillis(20));
            return site.events().stream().skip(before).filter(work).findFirst();
        });
        TeamSite.Worker victim = site.workerOf(event);
        victim.kill();
        Timeline.print("killed the worker of " + event);
        site.newWorker().begin();
        return victim;
    }

    private static TeamJob mail(JobQueue queue, String label) {
        return TeamJob.submit(queue, TeamJob.keyed(TeamWorker.MAIL, label, "x".repeat(5_000)))
                .awaitDone();
    }

    /** Returns a new member who has found the jobs, after the nodes have dropped their frames and all unlisted files. */
    private static JobQueue requireArchived(TeamSite site, JobQueue web, List<TeamJob> jobs) {
        Timeline.print("trimming the log");
        site.trimAll();
        Timeline.print("waiting for unlisted files to be freed");
        site.awaitOnlyListedFiles(web);
        Timeline.print("looking for " + jobs.size() + " jobs");
        JobQueue newcomer = site.newManager();
        jobs.forEach(job -> job.requireFoundBy(newcomer));
        assertThat(TeamJob.idsIn(newcomer.search(JobQuery.all())))
                .doesNotHaveDuplicates()
                .containsAll(jobs.stream().map(TeamJob::id).toList());
        assertThat(newcomer.stats().retention().warnings()).isEmpty();
        return newcomer;
    }

    private static void restore(TeamSite site, String backup) {
        site.endPeers();
        site.cluster().restoreOnEmptyDisks(backup);
        site.openQueue();
    }

    private static void judgeRestored(
            TeamSite site, List<TeamJob> backedUp, List<TeamJob.Open> reports, TeamJob tooLate) throws IOException {
        site.newWorker().begin();
        JobQueue web = site.newManager();
        List<TeamJob> jobs = new ArrayList<>(backedUp);
        jobs.add(mail(web, "restored-1"));
        assertThat(web.resume(TeamWorker.REPORT)).as("the pause is restored").isTrue();
        for (TeamJob.Open report : reports) {
            jobs.add(new TeamJob.Open(web.find(report.handle().id()).orElseThrow(), report.request()).awaitDone());
        }

        assertThat(requireArchived(site, web, jobs).find(tooLate.id())).isEmpty();
    }
}
