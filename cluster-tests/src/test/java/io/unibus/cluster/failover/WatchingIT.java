package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BrowserScript;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.ExecutableScripts;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An admin with a profile uses {@code unibus console}, on a desktop, and {@code unibus check}, while a cluster with TLS and
 * bus-auth {@code enforce} loses two nodes and gets them back. A second console runs on a node's host.
 * Leaves pictures in {@code target/browser}.
 */
final class WatchingIT {
    private static final int CTRL_C = 3;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void consoleAndCheckFollowTheCluster() throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/console-failover.mjs"));
        Cluster cluster = scenario.aCluster()
                .with("--bus-auth", "enforce")
                .with("--tls", "auto")
                .prepare();
        giveNames(cluster);
        cluster.start();
        cluster.awaitReady();
        String onHost = "--data-dir=" + cluster.node(3).dataDirectory();
        String asAdmin = "--profile=" + scenario.directory("admin");
        awaitCheck(onHost, 0, "UNIBUS OK - node3: healthy\\. .* \\| failure_tolerance=1 nodes_up=3 .*");
        String invitation = succeed(
                "invite",
                "--name=alice",
                "--admin",
                "--data-dir=" + cluster.node(1).dataDirectory());
        succeed("join", invitation.strip(), asAdmin);
        awaitCheck(asAdmin, 0, "UNIBUS OK - node.: healthy\\. .* certificate_days=\\d+");

        Process console = startOnADesktop("console " + asAdmin);
        Process consoleOnHost = command("console", onHost)
                .redirectError(scenario.logs().resolve("console-on-host.err").toFile())
                .start();
        try {
            String linkOnHost =
                    consoleOnHost.inputReader(StandardCharsets.UTF_8).readLine();
            Path redirect = awaitOpened();
            script.on("kill node1", () -> {
                        cluster.node(1).killHost();
                        String degraded =
                                "UNIBUS WARNING - node[23]: degraded\\. Node node1 does not answer\\..* nodes_up=2 .*";
                        awaitCheck(onHost, 1, degraded);
                        awaitCheck(asAdmin, 1, degraded);
                    })
                    .on("kill node2", () -> {
                        cluster.node(2).killHost();
                        awaitCheck(onHost, 2, "UNIBUS CRITICAL - node3: no quorum\\. .* nodes_up=1 .*");
                        awaitCheck(asAdmin, 2, "UNIBUS CRITICAL - .*No quorum of the cluster confirmed .*");
                    })
                    .on("start both", () -> {
                        cluster.start();
                        cluster.awaitReady();
                    })
                    .run(redirect.toUri().toString(), linkOnHost);

            console.getOutputStream().write(CTRL_C);
            console.getOutputStream().flush();
            assertThat(console.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(redirect).doesNotExist();
        } finally {
            console.destroyForcibly();
            consoleOnHost.destroyForcibly();
        }
    }

    /** Makes the admin a stranger: a node without names takes a request from loopback as that of its own host. */
    private void giveNames(Cluster cluster) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (ClusterNode node : cluster.nodes()) {
            node.option("--http-names", node.name() + ".test:" + node.url().getPort());
            hosts.append(node.url().getHost()).append(' ').append(node.name()).append(".test\n");
        }
        Files.writeString(scenario.directory("hosts"), hosts);
    }

    private ProcessBuilder command(String... arguments) {
        ProcessBuilder builder = scenario.unibus().builder(List.of(arguments));
        builder.environment()
                .merge("UNIBUS_JAVA_OPTS", " -Djdk.net.hosts.file=" + scenario.directory("hosts"), String::concat);
        return builder;
    }

    private Unibus.Result run(String... arguments) {
        return scenario.unibus().run(command(arguments), HangLimit.DURATION);
    }

    private String succeed(String... arguments) {
        Unibus.Result result = run(arguments);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        return result.output();
    }

    private void awaitCheck(String option, int exitCode, String line) {
        Unibus.Result result = Await.value("a line like " + line, HangLimit.DURATION, () -> {
            Unibus.Result checked = run("check", option);
            System.out.print("WatchingIT: " + checked.exitCode() + " " + checked.output());
            return Optional.of(checked).filter(it -> it.output().matches(line + "\n"));
        });
        assertThat(result.exitCode()).isEqualTo(exitCode);
        assertThat(result.errors()).isEmpty();
    }

    /** Starts a command in a terminal, with an {@code xdg-open} that only notes its arguments. */
    private Process startOnADesktop(String words) throws IOException {
        Path home = Files.createDirectory(scenario.directory("home"));
        ExecutableScripts.write(home.resolve("xdg-open"), "#!/bin/sh\necho \"$@\" > ~/noted && mv ~/noted ~/opened\n");
        ProcessBuilder builder = command();
        // A build in the background of a shell ignores SIGINT, and so would its children.
        builder.command(
                "env",
                "--default-signal=INT",
                "script",
                "-qefc",
                "exec " + builder.command().get(0) + " " + words,
                "/dev/null");
        builder.environment()
                .putAll(Map.of("HOME", home.toString(), "DISPLAY", ":0", "PATH", home + ":" + System.getenv("PATH")));
        return builder.redirectErrorStream(true)
                .redirectOutput(scenario.logs().resolve("console.out").toFile())
                .start();
    }

    /** Returns the file that the browser was to open. */
    private Path awaitOpened() throws IOException {
        Path opened = scenario.directory("home/opened");
        Await.until("a browser to be opened", HangLimit.DURATION, () -> Files.exists(opened));
        String arguments = Files.readString(opened).strip();
        assertThat(arguments).as("what other users see").doesNotContain("token");
        return Path.of(arguments);
    }
}
