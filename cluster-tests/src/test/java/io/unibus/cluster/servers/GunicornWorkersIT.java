package io.unibus.cluster.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.GuideShell;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs eight workers of gunicorn on one gateway, under {@code enforce} and TLS. {@code gunicorn_workers.py} has the faults and the checks. */
final class GunicornWorkersIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final GuideShell shell = new GuideShell(scenario);

    @AfterEach
    void stopCommands() {
        shell.stopAll();
    }

    @Test
    void noJobIsLostWhenOneWorkerIsKilledAndOneIsFrozen() throws IOException {
        shell.export("TOOLS", SdkTools.pinned("gunicorn").resolveSibling("").toString());
        shell.joinNewBus("--bus-auth", "enforce", "--tls", "auto");
        shell.type("unibus room create team.jobs --queue");
        Files.copy(
                SdkTools.PYTHON.resolve("tests/gunicorn_workers.py"),
                shell.home().resolve("app.py"));

        // Without a time-out, gunicorn does not kill the frozen worker.
        GuideShell.Background server = shell.start("unibus gateway -- \"$TOOLS/gunicorn\" --workers 8 --timeout 0"
                + " --bind 127.0.0.1:0 --no-control-socket 'app:application()'");
        server.awaitPrinted("Booting worker");

        assertThat(shell.type("\"$TOOLS/python3\" app.py")).isEqualTo("no job is lost\n");
        shell.stopAll();
        assertThat(server.process().exitValue()).isZero();
    }
}
