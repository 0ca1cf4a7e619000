package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the warning of an import into a cluster that has the name of the snapshot's cluster. */
final class RestoredNameIT {
    private static final String WARNING = "warning: this cluster is named ";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void importWarnsOnlyUnderTheOldName() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.addAdmin(Identity.generate(new SecureRandom()).endpoint());
        cluster.operate(cluster.node(1), "snapshot", "export", file("exported"));
        cluster.stop();
        cluster.operate(cluster.node(1), "snapshot", "rescue", file("rescued"));
        String single = "--db=" + file("single.db");
        assertThat(snapshot("import", "exported", single)).doesNotContain(WARNING);
        snapshot("export", "of-single-node", single);
        String target = "--data-dir=" + cluster.node(1).dataDirectory();

        startEmpty(cluster, "unibus");
        assertThat(snapshot("import", "rescued", target))
                .contains(WARNING + "unibus,")
                .containsPattern("set cluster-name=unibus-[0-9a-f]{8} ");
        assertThat(snapshot("import", "exported", target)).contains(WARNING);
        assertThat(snapshot("import", "of-single-node", target)).doesNotContain(WARNING);
        cluster.stop();

        startEmpty(cluster, "second");
        assertThat(snapshot("import", "rescued", target)).doesNotContain(WARNING);
    }

    private static void startEmpty(Cluster cluster, String name) {
        cluster.nodes().forEach(node -> node.option("--cluster-name", name).wipeData());
        cluster.start();
        cluster.awaitReady();
    }

    /** Runs a command that must succeed, and returns its standard error. */
    private String snapshot(String command, String file, String store) {
        Unibus.Result result = scenario.unibus().run("snapshot", command, file(file), store);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        return result.errors();
    }

    private String file(String name) {
        return scenario.directory(name).toString();
    }
}
