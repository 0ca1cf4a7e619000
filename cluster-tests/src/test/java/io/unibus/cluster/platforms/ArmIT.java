package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the smoke test with a node, commands and gateways for arm64 under qemu, from {@code dev/fetch-arm-tools}. Python is the
 * machine's own.
 */
@Tag("alone")
final class ArmIT {
    private static final Duration LIMIT = HangLimit.DURATION.multipliedBy(8);

    /** qemu must translate all code that Java compiles, and checking bytecode is the same work on every processor. */
    private static final String THRIFTY_JAVA =
            "-XX:TieredStopAtLevel=1 -XX:-PrintWarnings -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void nodeAndPeerPassTheSmokeTest() throws IOException {
        Path tools = SdkTools.pinned("ARM_TEST_TOOLS", "java").resolve("../..").normalize();
        Map<String, String> arm = Map.of(
                "JAVA_HOME",
                tools.toString(),
                "PATH",
                tools.resolve("bin") + ":" + System.getenv("PATH"),
                "UNIBUS_JAR",
                jarWith(tools.resolve("servers/linux-arm64")).toString(),
                "UNIBUS_JAVA_OPTS",
                THRIFTY_JAVA);
        // qemu tells a process a wrong start time, so commands cannot find the running node through its data directory.
        Path admin = scenario.directory("admin.seed");
        Unibus.runInProcess("identity", "new", admin.toString());
        scenario.addAdmin(Identity.load(admin).endpoint());
        NodeProcess.Builder options =
                scenario.aNode().with("--bus-auth", "enforce", "--tls", "auto", "--op-timeout", Unibus.LONG_OP_TIMEOUT);
        arm.forEach(options::environment);
        NodeProcess node = options.start();
        URI url = node.awaitReady(LIMIT).http();
        Proc server = Proc.of(node.announcement().orElseThrow().childPid()).orElseThrow();
        assertThat(server.executable()).hasFileName("qemu-aarch64");

        ProcessBuilder smoke = new SdkTools(scenario)
                .builder(List.of(
                        SdkTools.pinned("python3").toString(),
                        Unibus.root().resolve("packaging/smoke/smoke.py").toString(),
                        "--command=" + Unibus.root().resolve("bin/unibus"),
                        "--invitation=" + invite(url, admin)));
        smoke.environment().putAll(arm);
        Unibus.Result result = scenario.unibus().run(smoke, LIMIT);

        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
        assertThat(result.output()).contains("ok join", "ok message", "ok call", "ok job", "ok file", "ok port");
    }

    /** Returns a copy of the jar with the server for arm64, as {@code -Pall-architectures} builds it. */
    private Path jarWith(Path server) throws IOException {
        Path jar = Files.copy(Unibus.jar(), scenario.directory("unibus.jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar, Map.of("noCompression", true))) {
            Path folder = Files.createDirectories(content.getPath("io/unibus/embeddednats/linux-arm64"));
            for (String name : List.of("nats-server", "nats-server.properties")) {
                Files.copy(server.resolve(name), folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return jar;
    }

    private Path invite(URI url, Path admin) throws IOException {
        Path authority = Files.writeString(
                scenario.directory("ca.pem"), Unibus.runInProcess("ca", "--data-dir=" + scenario.directory("data")));
        String invitation = Unibus.runInProcess(
                "invite", "--name=smoke", "--admin", "--url=" + url, "--ca=" + authority, "--identity=" + admin);
        return Files.writeString(scenario.directory("invitation"), invitation);
    }
}
