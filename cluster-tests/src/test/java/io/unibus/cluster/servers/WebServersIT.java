package io.unibus.cluster.servers;

import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each row of {@code src/test/servers/deploy.py}, which reloads and restarts a real web server under load. */
final class WebServersIT {
    private static final Path DRIVER = Path.of("src/test/servers/deploy.py").toAbsolutePath();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    /** Runs the two rows of a server side by side, since they mostly wait. */
    @ParameterizedTest
    @ValueSource(strings = {"gunicorn", "uvicorn", "uwsgi", "pm2"})
    void everyStepRunsOnceAndNoRequestHangs(String server) throws IOException, InterruptedException {
        tools.installTypeScriptTools();

        CompletableFuture.allOf(start(server + "-private"), start(server + "-shared"))
                .join();
    }

    private CompletableFuture<Void> start(String row) {
        String python = SdkTools.pinned("SERVER_TEST_TOOLS", "python3").toString();
        String host = LoopbackNetwork.unused().host(1);
        return CompletableFuture.runAsync(
                () -> System.out.println(tools.run(scenario.root(), python, DRIVER.toString(), row, "--host", host)),
                task -> new Thread(task, row).start());
    }
}
