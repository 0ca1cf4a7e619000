package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An upgrade that writes into the jar of a running node, as {@code cp} does, instead of replacing it. */
final class ReplacedJarIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aNodeWhoseJarIsOverwrittenEndsAndSaysWhy() throws IOException {
        Path jar = Files.copy(Unibus.jar(), scenario.directory("unibus.jar"));
        NodeProcess node =
                scenario.aNode().environment("UNIBUS_JAR", jar.toString()).start();
        node.awaitReady();
        Files.write(jar, new byte[(int) Files.size(jar)], StandardOpenOption.WRITE);
        assertThat(node.awaitExit(NodeProcess.START_LIMIT)).as(node.log()).isEqualTo(70);
        assertThat(node.log()).containsOnlyOnce("was overwritten while this node ran from it");
        assertThat(Proc.touching(node.dataDirectory())).isEmpty();
    }
}
