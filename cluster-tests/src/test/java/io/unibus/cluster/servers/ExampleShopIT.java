package io.unibus.cluster.servers;

import io.unibus.cluster.GuideShell;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@code src/test/servers/shop_week.py}, which takes the example shop through its unit tests and through a bad week. */
final class ExampleShopIT {
    private static final Path DRIVER = Path.of("src/test/servers/shop_week.py").toAbsolutePath();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void eachEffectHappensOnceThroughAKilledWorkerAndADeployment() throws IOException {
        Path python = SdkTools.pinned("SERVER_TEST_TOOLS", "python3");
        String host = LoopbackNetwork.unused().host(1);
        GuideShell shell = new GuideShell(scenario);
        shell.joinNewBus("--bus-auth", "enforce");

        new SdkTools(scenario)
                .run(shell.shell("mkdir shop; cd shop; exec '%s' '%s' %s".formatted(python, DRIVER, host)));
    }
}
