package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.cluster.Await;
import io.unibus.cluster.DevRun;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@code unibus dev} for a user whose variables name another bus. The scenario requires that no process stays behind. */
final class DevCommandIT {
    /** Its job needs a child process, which ends after a line on standard input. */
    private static final String WORKER = """
            import asyncio, unibus
            async def slow(job):
                child = await asyncio.create_subprocess_shell("echo job runs; read line")
                return f"{job.submitter_name is not None} {await child.wait()}"
            async def main():
                async with unibus.connect() as bus:
                    await (await bus.room("team.jobs")).work("slow", slow)
                    await bus.run(drain=60)
            asyncio.run(main())
            """;

    private static final String STUBBORN = "trap '' TERM; sleep 600 & echo worker runs; wait";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void ctrlCLetsTheRunningJobFinishAndTheNextStartHasAllJobs() throws IOException {
        tools.assumePython();
        assumeTrue(Files.exists(Path.of("/usr/bin/setsid")), "this test needs setsid");
        ProcessBuilder command = dev("--", "sh", "-c", "python3 -c \"$0\"; true", WORKER);
        command.command().addAll(0, List.of("setsid", "env", "--default-signal=INT"));
        DevRun first = DevRun.start(scenario, command);
        first.awaitLink();
        String running = asDeveloper("job submit team.jobs slow now");
        asDeveloper("job submit team.jobs unserved later");
        String profile = Files.readString(profile());
        first.awaitLine("job runs");

        tools.run(project(), "sh", "-c", "kill -s INT -- -" + first.process().pid());
        first.awaitLine("to finish its jobs");
        first.process().outputWriter().append('\n').flush();
        first.awaitExit(0);

        DevRun second = start();
        second.awaitLink();
        Unibus.Result result = scenario.unibus().run("job", "result", "team.jobs", running, "--profile=" + profile());
        assertThat(result.output()).as("%s", result.errors()).startsWith("True 0");
        assertThat(asDeveloper("job list team.jobs")).contains("unserved");
        assertStrangerIsRefused();
        second.stop();
        if (!second.printed().contains("is taken")) { // as by another test's connection
            assertThat(profile()).hasContent(profile);
        }
        assertThat(project().toFile().list()).containsExactly(".unibus-dev");
        assertThat(profile().resolveSibling(".gitignore")).hasContent("*");
    }

    private void assertStrangerIsRefused() {
        Path seed = scenario.directory("stranger.seed");
        Identity.create(seed);
        String url = Profile.load(profile()).urls().get(0).toString();
        assertThat(CommandRun.of(List.of("room", "list", "--identity=" + seed, "--url=" + url))
                        .err())
                .contains("user-unknown");
    }

    @Test
    void eachDirectoryHasOneAndItsLineServesAnotherTerminal() throws IOException {
        DevRun first = start();
        String line = first.awaitLine("export UNIBUS_PROFILE");

        assertThat(start().awaitExit(75).printed()).contains("already runs", line);
        assertThat(tools.run(dev().command(
                                "sh", "-c", line + "\nunibus job submit team.jobs mine x; unibus job list team.jobs")))
                .contains("mine");
        String withoutProfile = "\nunset UNIBUS_PROFILE UNIBUS_PROFILE_SECRET; ! unibus job list team.jobs 2>&1";
        assertThat(tools.run(dev().command("sh", "-c", line + withoutProfile)))
                .contains("--profile .unibus-dev/profile");
        Files.createFile(Files.createDirectory(project().resolve("other")).resolve(".gitkeep"));
        assertThat(start("--data-dir", "other", "--", "unibus", "job", "list", "team.jobs")
                        .awaitExit(0)
                        .printed())
                .doesNotContain("mine");
        first.stop();
    }

    @Test
    void aKillEndsAllProcessesAndTakenPortsAreReplaced() throws IOException {
        DevRun killed = start("--", "sh", "-c", STUBBORN);
        killed.awaitLine("worker runs");
        asDeveloper("job submit team.jobs unserved later");
        killed.process().destroyForcibly();
        Await.until(
                "the end of all processes",
                HangLimit.DURATION,
                () -> Proc.touching(project()).isEmpty());

        scenario.expectError("address already in use");
        for (String ports : List.of("TAKEN 0\n", "0 TAKEN\n")) {
            try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                Files.writeString(profile().resolveSibling("ports"), ports.replace("TAKEN", "" + taken.getLocalPort()));
                assertThat(start("--", "unibus", "job", "list", "team.jobs")
                                .awaitExit(0)
                                .printed())
                        .contains("is taken", "unserved");
            }
        }
    }

    @Test
    void aFurtherSignalEndsAWorkerThatDoesNotStop() throws IOException {
        DevRun run = start("--", "sh", "-c", STUBBORN);
        run.awaitLine("worker runs");

        Await.until("the end of the drain", HangLimit.DURATION, () -> {
            run.process().destroy();
            return run.printed().contains("killing sh");
        });
        run.awaitExit(0);
    }

    @Test
    void mistakesChangeNothingAndAWorkersExitCodeIsPassedOn() throws IOException {
        Path ignored = Files.writeString(Files.createDirectories(project()).resolve(".gitignore"), "venv\n");

        assertThat(start("--", "worker.py").awaitExit(78).printed()).contains("cannot run 'worker.py'");
        assertThat(start("--data-dir", ".").awaitExit(78).printed()).contains("is not empty");
        assertThat(project().toFile().list()).containsExactly(".gitignore");
        assertThat(ignored).hasContent("venv");

        assertThat(start("sh", "-c", "sleep 600 & exit 7").awaitExit(7).printed())
                .contains("exited with code 7");
    }

    @Test
    void aStartAddsWhatIsMissingButCannotReplaceTheProfile() throws IOException {
        start("true").awaitExit(0);
        tools.run(project(), "sh", "-c", "cd .unibus-dev && rm -r dev-node/* && : >ports");
        start("unibus", "job", "submit", "team.jobs", "again", "x").awaitExit(0);

        Files.delete(profile());
        assertThat(start("true").awaitExit(78).printed()).contains("delete the directory");
        tools.run(project(), "sh", "-c", "rm -r .unibus-dev/*");
        start("true").awaitExit(0);
    }

    private DevRun start(String... arguments) throws IOException {
        return DevRun.start(scenario, dev(arguments));
    }

    private ProcessBuilder dev(String... arguments) throws IOException {
        ProcessBuilder builder = scenario.unibus().builder(List.of("dev"));
        builder.command().addAll(List.of(arguments));
        for (String name : List.of(
                "PROFILE", "PROFILE_SECRET", "GATEWAY", "IDENTITY", "URL", "CA", "STATE", "DATA_DIR", "CONFIG")) {
            builder.environment().put("UNIBUS_" + name, "elsewhere");
        }
        builder.environment().put("XDG_CONFIG_HOME", project().resolve("config").toString());
        return builder.directory(Files.createDirectories(project()).toFile());
    }

    private String asDeveloper(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add("--profile=" + profile());
        return Unibus.runInProcess(words.toArray(String[]::new)).strip();
    }

    private Path project() {
        return scenario.directory("Al's project");
    }

    private Path profile() {
        return project().resolve(".unibus-dev/profile");
    }
}
