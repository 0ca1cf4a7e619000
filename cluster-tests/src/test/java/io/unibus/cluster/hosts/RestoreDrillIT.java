package io.unibus.cluster.hosts;

import static io.unibus.cluster.DrillJobs.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Drill;
import io.unibus.cluster.DrillJobs;
import io.unibus.cluster.DrillJobs.Fate;
import io.unibus.cluster.DrillMachine;
import io.unibus.cluster.DrillSite;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows "Restore a cluster" and "Lost disks" of the manual as {@link Drill}s, and begins each step twice. Two of three hosts seem
 * lost, and wake up at the end with a quorum of their own. The peers' profiles still name them.
 */
@Tag("alone")
final class RestoreDrillIT {
    /** The time for which only the old hosts run. A peer tries all nodes that it knows in less. */
    private static final Duration OUTAGE = Duration.ofSeconds(10);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void restoreLosesAndRepeatsOnlyWhatTheManualSays() {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            begin(site, jobs);
            jobs.finishSubmitting();
            int endedBeforeBackup = jobs.count();
            jobs.awaitEnded(endedBeforeBackup);
            jobs.stop();
            jobs.startSubmitter();
            jobs.awaitSubmissions();
            jobs.finishSubmitting();
            int inBackup = jobs.count();
            site.host(1).type("unibus snapshot export /root/backup.unibus");

            DrillMachine carol = changeUsersAndQueue(site);
            jobs.start();
            jobs.finishSubmitting();
            int beforeLoss = jobs.count();
            jobs.awaitEnded(beforeLoss);
            loseTwoHosts(site);

            restoring(site, jobs, () -> {
                        carol.keepOnlyUrlOf(site.host(4));
                        assertThat(carol.attempt("unibus room list").errors()).contains("user-unknown");
                        site.invite(site.newMachine("carol-again"), "carol", QUEUE);
                    })
                    .then("Stop the peers and all nodes", jobs::stop)
                    .run();
            letLostHostsReturn(site, jobs);

            jobs.requireFates(job -> Set.of(
                    job < endedBeforeBackup || job >= beforeLoss
                            ? Fate.DONE
                            : job < inBackup ? Fate.REPEATED : Fate.LOST_AFTER_ITS_RUN));
        }
    }

    @Test
    void rescueLacksAtMostTheLatestChanges() {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            begin(site, jobs);
            changeUsersAndQueue(site);
            int onFirstDisk = jobs.count();
            jobs.awaitEnded(onFirstDisk);
            site.host(1).type("unibus cluster safe-to-stop --wait b"); // so a is not behind
            loseTwoHosts(site);
            int unconfirmed = jobs.count() + 1; // one confirmation may be on its way

            new Drill(site, "cluster.md", "Lost disks")
                    .then("Stop the peers and all nodes", jobs::stop)
                    .twice("Write the remaining data to a file")
                    .then(
                            "Restore the cluster from its step 2",
                            restoring(site, jobs, () -> {}).without("Stop the peers")::run)
                    .run();
            letLostHostsReturn(site, jobs);

            jobs.requireFates(job -> job < onFirstDisk || job > unconfirmed
                    ? Set.of(Fate.DONE)
                    : Set.of(Fate.DONE, Fate.REPEATED, Fate.LOST, Fate.LOST_AFTER_ITS_RUN));
        }
    }

    private static void begin(DrillSite site, DrillJobs jobs) {
        site.start(3);
        jobs.begin();
        site.invite(site.newMachine("bob"), "bob", QUEUE);
    }

    /** Makes the changes that a restore repeats, and returns the machine of a new user. */
    private static DrillMachine changeUsersAndQueue(DrillSite site) {
        site.admin.type("unibus room remove " + QUEUE + " bob");
        site.host(1).type("sudo -u unibus unibus user revoke bob");
        DrillMachine carol = site.newMachine("carol");
        site.invite(carol, "carol", QUEUE);
        return carol;
    }

    private static void loseTwoHosts(DrillSite site) {
        site.host(2).freeze();
        site.host(3).freeze();
    }

    /** Returns the plan of "Restore a cluster" from its second step on. */
    private static Drill restoring(DrillSite site, DrillJobs jobs, Runnable inviteAgain) {
        Drill afterwards = new Drill(site, "backup.md", "After a restore")
                .replacing("accept-rollback", "accept-rollback --yes")
                .twice("Accept the rollback")
                .then("Start the peers", jobs::start)
                .then("Invite again", inviteAgain);
        return new Drill(site, "backup.md", "Restore a cluster")
                .twice("Set up the new hosts", "Move the old data aside", "Start all nodes", "Import the backup")
                .then("Follow the steps after a restore", () -> {
                    assertThat(site.host(4).type("sudo -u unibus unibus user list"))
                            .containsPattern("bob .*revoked");
                    afterwards.run();
                });
    }

    private static void letLostHostsReturn(DrillSite site, DrillJobs jobs) {
        List<DrillMachine> renewed = site.hostsInService();
        List<DrillMachine> old = List.of(site.host(2), site.host(3));
        old.forEach(DrillMachine::wake);
        old.forEach(host -> host.awaitPrinted("unibus status", "works, and the loss of one more node stops it"));
        jobs.awaitProgress();

        renewed.forEach(host -> host.type("systemctl stop unibus"));
        Await.pause(OUTAGE);
        for (DrillMachine peer : site.machinesAt("each peer's machine")) {
            Unibus.Result refused = peer.attempt("unibus room list");
            assertThat(refused.exitCode())
                    .as("the exit code of a new process while only the old hosts run")
                    .isEqualTo(69);
            if (!peer.equals(site.worker)) { // which had only learned the old hosts, and has forgotten them
                assertThat(refused.errors()).contains("has older data");
            }
        }
        old.forEach(host -> assertThat(host.attempt("unibus check").output()).contains(" nodes_up=2 ", " peers=0 "));

        renewed.forEach(host -> host.type("systemctl start unibus"));
        renewed.forEach(host -> host.awaitPrinted("unibus check", " failure_tolerance=1 nodes_up=3 "));
        old.forEach(host -> host.type("systemctl disable --now unibus"));
        assertThat(site.host(4).type("sudo -u unibus unibus user list"))
                .containsPattern("bob .*revoked")
                .containsPattern("carol .*active");
        assertThat(site.admin.type("unibus room verify " + QUEUE))
                .contains("carol")
                .doesNotContain("bob");
    }
}
