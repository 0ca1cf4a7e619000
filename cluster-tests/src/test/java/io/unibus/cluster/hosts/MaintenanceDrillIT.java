package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Drill;
import io.unibus.cluster.DrillJobs;
import io.unibus.cluster.DrillMachine;
import io.unibus.cluster.DrillSite;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the manual's procedures for planned work as {@link Drill}s. Each job must run exactly once. */
@Tag("alone")
final class MaintenanceDrillIT {
    private static final String CERTIFICATES = "sed -n '/BEGIN CERT/,/END CERT/p' ~/.config/unibus/default";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void singleNodeGetsANewKeyAndBecomesThree() {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            site.start(1);
            jobs.begin();
            replaceKey(site, jobs);

            new Drill(site, "backup.md", "On the same host")
                    .then("Stop the peers", () -> leaveWaitingJobs(jobs))
                    .twice("Stop the node, and export", "Move its data and its configuration aside")
                    .then("Form a cluster with steps 1 to 3", site.forming().without("Invite the first admin")::run)
                    .twice("Import the data")
                    .then("Start the peers", jobs::start)
                    .run();
            site.awaitHealthy();

            // The profiles name only this host, so the peers start with the nodes that they have learned.
            jobs.stop();
            site.admin.type("unibus job list " + DrillJobs.QUEUE);
            site.host(1).type("unibus cluster safe-to-stop --wait && systemctl stop unibus");
            site.host(2).awaitPrinted("unibus status", "works, and the loss of one more node stops it");
            jobs.start();
            jobs.requireAllDoneOnce();
        }
    }

    @Test
    void clusterGetsANewKey() {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            site.start(3);
            jobs.begin();
            replaceKey(site, jobs);
            jobs.requireAllDoneOnce();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nodesAndPeersGoBackToTheLastRelease(int nodes) {
        Path release = ReleasedTree.provide(scenario.unibus());
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            site.start(nodes);
            jobs.beginInQueueOf(release);
            site.hostsInService().forEach(host -> host.download(release, "OLD.deb"));

            Drill drill = new Drill(site, "upgrade.md", "Go back in place");
            if (nodes == 1) {
                drill.replacing("unibus cluster safe-to-stop --wait && ", "");
            }
            drill.then("Prepare for what", () -> requireNewData(site))
                    .then("Take the peers back", () -> takePeersBack(site, jobs, release))
                    .then("Install the old package", jobs::awaitProgress)
                    .once("Check the result")
                    .run();

            site.awaitHealthy();
            for (DrillMachine host : site.hostsInService()) {
                assertThat(host.type("cat /var/lib/unibus/node.json")).contains('"' + ReleasedTree.VERSION + '"');
            }
            jobs.requireAllDoneOnce();
        }
    }

    private static void replaceKey(DrillSite site, DrillJobs jobs) {
        String old = site.host(1).type("unibus ca");
        new Drill(site, "security.md", "Replace the cluster key")
                .twice("Create the key", "Add the certificate")
                .then("Restart the peers and", jobs::restart)
                .twice("Stop all nodes", "Install the key", "Start all nodes", "Check that they use the new key")
                .twice("Delete the old certificate")
                .then("Restart the peers again", () -> {
                    jobs.awaitProgress();
                    jobs.restart();
                })
                .run();

        site.awaitHealthy();
        String renewed = site.host(1).type("cat /root/new-ca.pem");
        assertThat(renewed).isNotEqualTo(old);
        site.hostsInService().forEach(host -> assertThat(host.type("unibus ca")).isEqualTo(renewed));
        site.machinesAt("each peer's machine")
                .forEach(peer -> assertThat(peer.type(CERTIFICATES)).isEqualTo(renewed));
    }

    private static void leaveWaitingJobs(DrillJobs jobs) {
        jobs.stopWorker();
        jobs.awaitSubmissions();
        jobs.stop();
    }

    /** Requires that this build has written what it learns of a cluster, so that the last release must read it. */
    private static void requireNewData(DrillSite site) {
        List<DrillMachine> hosts = site.hostsInService();
        if (hosts.size() > 1) {
            hosts.forEach(host -> host.awaitPrinted("cat /var/lib/unibus/cluster.json", "record_level"));
            assertThat(site.worker.home().resolve(".config/unibus/default.state/nodes"))
                    .isNotEmptyDirectory();
        }
    }

    private static void takePeersBack(DrillSite site, DrillJobs jobs, Path release) {
        leaveWaitingJobs(jobs);
        for (DrillMachine peer : site.machinesAt("each peer's machine")) {
            peer.download(release, "OLD.deb");
            assertThat(peer.type("apt install --allow-downgrades ./OLD.deb; unibus version"))
                    .contains(ReleasedTree.VERSION);
        }
        jobs.start();
    }
}
