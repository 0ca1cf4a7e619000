package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Profile;
import io.unibus.cluster.DevRun;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.MemberRoom;
import io.unibus.testsupport.ExecutableScripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the {@code unibus work} of Java. The scenario requires that no process stays behind. */
final class WorkCommandIT {
    private static final String INTERPRETER = """
            #!/bin/sh
            trap 'echo got HUP' HUP
            trap 'exit 7' TERM
            echo "runs $* as $UNIBUS_PROFILE_SECRET"
            while :; do sleep 0.1; done
            """;

    private static final String PYTHON_APP = """
            import unibus
            app = unibus.App("shop.jobs")
            @app.task
            def double(number: int) -> int:
                return 2 * number
            """;

    private static final String NODE_APP = """
            import { App } from 'unibus';
            export const app = new App('shop.jobs');
            app.task('double', ({ number }) => 2 * number);
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void theInterpreterOfItsWheelGetsOptionsProfileAndSignals() throws IOException {
        Path python = Files.createDirectories(project().resolve("venv/bin")).resolve("python3.12");
        ExecutableScripts.write(python, INTERPRETER);
        Path launcher = Files.createDirectories(
                        project().resolve("venv/lib/python3.12/site-packages/unibus_bundle/bin"))
                .resolve("unibus");
        Files.copy(Unibus.root().resolve("bin/unibus"), launcher);
        ProcessBuilder work =
                new ProcessBuilder("sh", launcher.toString(), "work", "shop.tasks", "--only", "a,b", "--drain", "5m");
        work.environment()
                .put(
                        "UNIBUS_JAR",
                        Unibus.root().resolve("node/target/unibus.jar").toString());
        work.environment().put("UNIBUS_PROFILE_SECRET", "somebody");

        DevRun run = DevRun.start(scenario, work);

        assertThat(run.awaitLine("runs")).isEqualTo("runs -m unibus work shop.tasks --drain=5m --only=a,b as somebody");
        tools.run(project(), "sh", "-c", "kill -s HUP " + run.process().pid());
        run.awaitLine("got HUP");
        run.process().destroy();
        run.awaitExit(7);
    }

    @Test
    void devRunsAPythonAppAndLeadsToItsQueue() throws IOException {
        tools.assumePython();
        Files.writeString(project().resolve("tasks.py"), PYTHON_APP);

        assertRunsUnderDev("tasks.py");
    }

    @Test
    void devRunsAScriptWithThePackageOfItsProject() throws Exception {
        tools.installTypeScriptTools();
        Files.writeString(project().resolve("tasks.mjs"), NODE_APP);
        assertThat(start("work", "tasks.mjs").awaitExit(78).printed()).contains("finds no package unibus");
        tools.buildTypeScriptInto(project().resolve("node_modules/unibus"));

        assertRunsUnderDev("tasks.mjs:app");
    }

    private void assertRunsUnderDev(String target) throws IOException {
        DevRun dev = start("dev", "--no-browser", "--", "unibus", "work", target);
        String link = dev.awaitLink();

        Path file = project().resolve(".unibus-dev/profile");
        Profile profile = Profile.load(file);
        ControlPlaneClient control = ControlPlaneClient.of(profile.urls().get(0), profile.identity());
        assertThat(control.roomsOf(control.caller()))
                .filteredOn(room -> link.endsWith("&room=" + room.roomId().value()))
                .extracting(MemberRoom::subject)
                .singleElement()
                .hasToString("shop.jobs");
        Unibus.Result result = scenario.unibus()
                .run("job", "submit", "shop.jobs", "double", "--wait", "--profile=" + file, "{\"number\": 21}");
        assertThat(result.output()).as("%s", result.errors()).startsWith("42");
        dev.stop();
        assertThat(dev.printed()).doesNotContain("killing");
    }

    private DevRun start(String... arguments) throws IOException {
        return DevRun.start(
                scenario,
                scenario.unibus()
                        .builder(List.of(arguments))
                        .directory(project().toFile()));
    }

    private Path project() throws IOException {
        return Files.createDirectories(scenario.directory("project"));
    }
}
