package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Command;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Builds the bundles for Windows, installs them under Wine, and tries them against a node with {@code enforce} and TLS. */
final class WindowsBundlesIT {
    private static final List<String> STEPS =
            List.of("ok join", "ok message", "ok call", "ok job", "ok file", "ok port");
    private static final String WITH_WINDOWS_PIPES = """
            import subprocess, sys
            done = subprocess.run(sys.argv[1:], input=b"", capture_output=True)
            sys.stdout.buffer.write(done.stdout + done.stderr)
            sys.exit(done.returncode != 0)
            """;
    private static final String PYTHON_REFUSALS = """
            import os, unibus.testing
            os.environ["UNIBUS_GATEWAY"] = "socket"
            for attempt in unibus.connect, lambda: unibus.testing.TestBus().profile("bot"):
                try:
                    attempt()
                except unibus.UnibusError as error:
                    print(error.code, "WSL" in str(error))
            """;
    private static final String JAVASCRIPT_REFUSALS = """
            import { connect } from 'unibus';
            import { TestBus } from 'unibus/testing';
            const show = (error) => console.log(error.code, error.message.includes('WSL'));
            await connect({ env: { UNIBUS_GATEWAY: 'socket' } }).catch(show);
            await new TestBus().profile('bot').catch(show);
            await connect({ executable: 'node_modules/.bin/unibus.cmd' }).catch(show);
            """;

    @RegisterExtension
    static final Scenario scenario = new Scenario();

    private static final SdkTools tools = new SdkTools(scenario);
    private static final WindowsHost windows = new WindowsHost(scenario);
    private static final String PYTHON = WindowsHost.pathOf(WindowsHost.PROGRAMS.resolve("python.exe"));
    private static final String NODE = WindowsHost.pathOf(WindowsHost.PROGRAMS.resolve("node.exe"));
    private static final String SMOKE = WindowsHost.pathOf(Unibus.root().resolve("packaging/smoke/smoke.py"));

    private static Path project;

    @BeforeAll
    static void buildBundlesAndStartNode(@TempDir Path directory) throws IOException, InterruptedException {
        project = Files.createDirectory(directory.resolve("my project"));
        String jdk = WindowsHost.PROGRAMS.resolve("Library/lib/jvm").toString();
        tools.buildBundles(
                project,
                "--linker",
                tools.run(Unibus.root(), "dev/bundle-jdk", jdk).strip(),
                jdk);
        scenario.aNode()
                .in(scenario.directory("data"))
                .with("--bus-auth", "enforce", "--tls", "auto")
                .start()
                .awaitReady();
        // Wine 8 poses as Windows 7, which Node.js does not support.
        tools.run(windows.wine(
                "reg", "add", "HKCU\\Software\\Wine\\AppDefaults\\node.exe", "/v", "Version", "/d", "win10", "/f"));
    }

    @Test
    void wheelPassesTheSmokeTest() throws IOException {
        String python = WindowsHost.pathOf(project.resolve("venv/Scripts/python.exe"));
        run(PYTHON, "-m", "venv", "venv");
        run(python, "-m", "pip", "install", "--no-index", "--find-links", ".", "unibus");

        assertThat(run(python, SMOKE, invitationFor("python")))
                .contains(STEPS)
                .contains("ok selector loop", "ok blocking");
        assertThat(run(python, "-c", PYTHON_REFUSALS)).contains("bad-options True", "test-node True");
        awaitNoJava();
    }

    @Test
    void npmPackagePassesTheSmokeTest() throws IOException {
        String npm = WindowsHost.pathOf(WindowsHost.PROGRAMS.resolve("node_modules/npm/bin/npm-cli.js"));
        Files.writeString(project.resolve("package.json"), "{}");
        String archive = tools.run(project, "sh", "-c", "ls ./*-win32-x64.tgz").strip();
        run(NODE, npm, "install", "--offline", "--no-audit", "--no-update-notifier", "--cache=npm-cache", archive);

        assertThat(run(PYTHON, SMOKE, invitationFor("node"), "--npm=.")).contains(STEPS);
        assertThat(run(NODE, "--input-type=module", "-e", JAVASCRIPT_REFUSALS))
                .contains("bad-options true", "test-node true", "gateway-missing false");
        awaitNoJava();
    }

    /** Checks that the launchers of the ports, which the smoke test kills, take Java with them. */
    private static void awaitNoJava() {
        String directory = project.getName(project.getNameCount() - 2).toString();
        Polling.everyMillis(100)
                .await(
                        "the end of each Java",
                        () -> !Command.problemOf(List.of("pgrep", "-f", directory + ".*java.exe"))
                                .isEmpty());
    }

    private static String invitationFor(String name) throws IOException {
        String invitation =
                Unibus.runInProcess("invite", "--name=" + name, "--admin", "--data-dir=" + scenario.directory("data"));
        return "--invitation=" + WindowsHost.pathOf(Files.writeString(scenario.directory(name + ".txt"), invitation));
    }

    private static String run(String... command) {
        ProcessBuilder builder = windows.wine(PYTHON, "-c", WITH_WINDOWS_PIPES).directory(project.toFile());
        builder.command().addAll(List.of(command));
        builder.environment()
                .merge("WINEDLLOVERRIDES", ";wbemprox=", String::concat); // pip's query of WMI crashes Wine 8
        builder.environment().put("WINEPATH", WindowsHost.pathOf(WindowsHost.PROGRAMS));
        builder.environment().put("UNIBUS_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        // Under Wine, Python cannot write to a file that Linux has opened, nor Node.js to such a pipe.
        builder.command().addAll(0, List.of("bash", "-o", "pipefail", "-c", "\"$@\" 2>&1 | cat", "bash"));
        return tools.run(builder);
    }
}
