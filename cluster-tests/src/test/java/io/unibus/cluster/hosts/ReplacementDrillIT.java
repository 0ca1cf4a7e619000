package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cluster.Drill;
import io.unibus.cluster.DrillJobs;
import io.unibus.cluster.DrillMachine;
import io.unibus.cluster.DrillSite;
import io.unibus.cluster.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows "Replace a host" of the manual as a {@link Drill}, while jobs are submitted and done. */
@Tag("alone")
final class ReplacementDrillIT {
    private static final String REMOVE = "Remove the dead node";
    private static final String SET_UP = "Set up the new host";
    private static final String START = "Start the new node";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void eachJobRunsOnceThoughStepsAreRepeatedAndTheDeadHostReturns() {
        scenario.expectError("this node was removed from its cluster");
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            // The cluster has a name of its own, which the new host is not told.
            site.form(site.forming()
                    .replacing("systemctl", "echo cluster-name=second >> /etc/unibus/node.properties; systemctl"));
            jobs.begin();
            site.host(3).crash();
            awaitAdviceToRemove(site, jobs);
            assertThat(site.admin.attempt("unibus cluster remove b --yes").errors())
                    .contains("node-alive");

            Drill drill = new Drill(site, "cluster.md", "Replace a host");
            startBeforeTheRemoval(site.host(4), drill);
            drill.then(
                            REMOVE,
                            () -> assertThatThrownBy(() -> drill.type(REMOVE)).hasMessageContaining("node-not-found"))
                    .twice(SET_UP)
                    .then(START, () -> setUpAgainWithAnEmptyDisk(site.host(4), drill))
                    .once("Give the old hosts the new routes")
                    .run();
            site.awaitHealthy();
            jobs.awaitProgress();

            site.host(3).boot();
            site.host(3).awaitPrinted("cat \"$NODE_LOG\"", "this node was removed from its cluster");
            site.host(3).type("systemctl disable --now unibus; touch ../lost");
            site.awaitHealthy();

            // The queue now needs the new host for its quorum.
            site.host(1).type("unibus cluster safe-to-stop --wait && systemctl stop unibus");
            jobs.requireAllDoneOnce();
        }
    }

    private static void awaitAdviceToRemove(DrillSite site, DrillJobs jobs) {
        site.host(1).awaitPrinted("unibus status", "unibus cluster remove c");
        jobs.awaitProgress();
    }

    /** Starts the new node too early, for much longer than an admission takes, and then empties its disk. */
    private static void startBeforeTheRemoval(DrillMachine host, Drill drill) {
        drill.type(SET_UP);
        host.type("systemctl enable --now unibus");
        host.awaitPrinted(
                "grep -E 'joining cluster|not joined its cluster after (1[5-9]|[2-9][0-9]) s' \"$NODE_LOG\"",
                "cluster");
        assertThat(host.logged()).contains("unibus cluster remove NAME").doesNotContain("joining cluster");
        host.crash();
        host.type("rm -r ../lost /var/lib/unibus");
    }

    /** Makes the mistake that would stop a cluster for good if it still counted the dead node. */
    private static void setUpAgainWithAnEmptyDisk(DrillMachine host, Drill drill) {
        host.crash();
        host.type("rm -r ../lost /var/lib/unibus");
        drill.type(SET_UP);
        drill.type(START);
        drill.type(START);
    }
}
