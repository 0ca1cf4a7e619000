package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills JVMs in several ways and checks that their servers end within a second.
 *
 * <p>Long variant: {@code -Dunibus.orphan.rounds=50} (the JVM is killed, and its child must end).
 */
class OrphanIT {
    private static final Duration GONE_WITHIN = Duration.ofSeconds(1);
    private static final int ROUNDS = Integer.getInteger("unibus.orphan.rounds", FullTier.size(2, 10));

    private final Scenario scenario = new Scenario();

    @AfterEach
    void end() throws Exception {
        scenario.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"setpriv", "no setpriv"})
    void aKilledJvmLeavesNoServerWheneverItIsKilled(String setpriv) throws Exception {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            Jvm jvm = start(setpriv);
            jvm.awaitLine("starting");
            Thread.sleep(random.nextInt(round % 2 == 0 ? 60 : 250)); // kills the JVM at a random moment of the start
            jvm.kill();
            assertNoServerIsLeft();
        }
    }

    /**
     * Checks that the server shut down cleanly: only then does it delete its ports file, and in a cluster hand over
     * its leaderships.
     */
    @ParameterizedTest
    @ValueSource(strings = {"setpriv", "no setpriv"})
    void theServerOfAKilledJvmEndsInOrder(String setpriv) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            Jvm jvm = start(setpriv);
            jvm.awaitLine("ready");
            assertThat(portsFiles()).hasSize(1);
            jvm.kill();
            assertNoServerIsLeft();
            assertThat(portsFiles()).as("round %d", round).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"setpriv", "no setpriv"})
    void aStoppedChildOfAKilledJvmIsGoneToo(String setpriv) throws Exception {
        Jvm jvm = start(setpriv);
        jvm.awaitLine("ready");
        Scenario.signal("STOP", theServer().pid());
        jvm.kill();
        assertNoServerIsLeft();
    }

    @Test
    void theKernelEndsTheChildWhenTheGuardCannot() throws Exception {
        Jvm jvm = start("setpriv");
        jvm.awaitLine("ready");
        long guard = scenario.processes().stream()
                .filter(process -> process.info().commandLine().orElse("").contains("nats-server-guard"))
                .findFirst()
                .orElseThrow()
                .pid();
        Scenario.signal("STOP", guard);
        jvm.kill();
        Scenario.await(
                "the end of the server", GONE_WITHIN, () -> scenario.servers().isEmpty());
        Scenario.signal("CONT", guard);
        assertNoServerIsLeft();
    }

    @Test
    void killingTheWholeProcessGroupLeavesNoServer() throws Exception {
        Jvm jvm = start("no setpriv", "/usr/bin/setsid");
        jvm.awaitLine("ready");
        Scenario.signal("STOP", theServer().pid());
        Scenario.signalGroup("KILL", jvm.process.pid());
        assertNoServerIsLeft();
    }

    /** Signals the process group as Ctrl-C does, but with SIGTERM, because background processes often ignore SIGINT. */
    @Test
    void aSignalToTheProcessGroupIsAPlannedStop() throws Exception {
        Jvm jvm = start("setpriv", "/usr/bin/setsid");
        jvm.awaitLine("ready");
        Scenario.signalGroup("TERM", jvm.process.pid());
        assertThat(jvm.process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(jvm.process.exitValue()).isEqualTo(143);
        assertNoServerIsLeft();
        assertThat(jvm.rest()).noneMatch(line -> line.contains("restarting") || line.contains("ERROR"));
        assertThat(scenario.data.resolve("nats-server.pid")).doesNotExist();
    }

    @Test
    void theNextStartFindsAllInOrder() throws Exception {
        Jvm jvm = start("setpriv");
        jvm.awaitLine("ready");
        jvm.kill();
        NatsServer server = scenario.started();
        assertThat(scenario.servers()).hasSize(1);
        assertThat(server.restarts()).isZero();
    }

    /** The other server has another directory under the same path, as in a container whose processes this host sees. */
    @Test
    void theServerOfAnotherContainerIsLeftAlone() throws Exception {
        Path other = Files.createDirectories(scenario.root.resolve("other"));
        Files.createDirectories(scenario.data);
        Process trial = new ProcessBuilder("unshare", "--mount", "true").start();
        Assumptions.assumeTrue(trial.waitFor() == 0, "this user cannot make a mount namespace");
        Jvm jvm = start(
                "setpriv",
                "unshare",
                "--mount",
                "sh",
                "-ec",
                "mount --bind \"$0\" \"$1\"; shift; exec \"$@\"",
                other.toString(),
                scenario.data.toString());
        jvm.awaitLine("ready");
        ProcessIdentity foreign = theServer();
        scenario.started();
        assertThat(scenario.servers()).hasSize(2).contains(foreign);
    }

    private ProcessIdentity theServer() {
        assertThat(scenario.servers()).hasSize(1);
        return scenario.servers().get(0);
    }

    /** Checks that no server is left, and no process that could still start one. */
    private void assertNoServerIsLeft() throws InterruptedException {
        long start = System.nanoTime();
        Scenario.await(
                "the end of the server", GONE_WITHIN, () -> scenario.servers().isEmpty());
        System.out.println("gone after " + (System.nanoTime() - start) / 1_000_000 + " ms");
        Scenario.await(
                "the end of the guard",
                HangLimit.DURATION,
                () -> scenario.processes().isEmpty());
        assertThat(scenario.servers()).isEmpty();
    }

    private List<Path> portsFiles() throws IOException {
        try (Stream<Path> files = Files.list(new RunDirectory(scenario.data).portsDirectory())) {
            return files.toList();
        }
    }

    private Jvm start(String setpriv, String... before) throws IOException {
        List<String> command = new ArrayList<>(List.of(before));
        command.addAll(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OrphanMain.class.getName(),
                scenario.bin.toString(),
                scenario.data.toString(),
                setpriv));
        return new Jvm(scenario.killLater(
                new ProcessBuilder(command).redirectErrorStream(true).start()));
    }

    private static final class Jvm {
        final Process process;
        private final BufferedReader output;

        Jvm(Process process) {
            this.process = process;
            this.output = process.inputReader();
        }

        void awaitLine(String expected) throws IOException {
            String line = output.readLine();
            while (line != null && !line.equals(expected)) {
                line = output.readLine();
            }
            assertThat(line).isEqualTo(expected);
        }

        List<String> rest() {
            return output.lines().toList();
        }

        void kill() throws InterruptedException {
            process.destroyForcibly();
            process.waitFor();
        }
    }
}
