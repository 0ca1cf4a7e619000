package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the guard with child processes of its own, without a nats-server. */
class ParentDeathGuardIT {
    private final Scenario scenario = new Scenario();
    private final ParentDeathGuard guard =
            scenario.closeLater(new ParentDeathGuard(LauncherPrograms.found(), scenario.root.resolve("conf")));

    @AfterEach
    void end() throws Exception {
        scenario.close();
    }

    @Test
    void endsItsChildThatIgnoresBeingAsked() throws Exception {
        Process child = scenario.killLater(
                new ProcessBuilder("/bin/sh", "-c", "trap '' TERM; while :; do sleep 0.05; done").start());
        Scenario.await("its trap", HangLimit.DURATION, () -> ignores(child.pid()));
        guard.start();
        guard.watch(ProcessIdentity.of(child.pid()).orElseThrow());
        guard.close();
        Scenario.await("the end of the child", HangLimit.DURATION, () -> !child.isAlive());
        assertThat(child.exitValue()).isEqualTo(128 + 9);
    }

    @Test
    void leavesAProcessAloneThatHasThePidButAnotherStartTime() throws Exception {
        Process foreign = scenario.killLater(new ProcessBuilder("/bin/sleep", "600").start());
        ProcessIdentity identity = ProcessIdentity.of(foreign.pid()).orElseThrow();
        guard.start();
        guard.watch(new ProcessIdentity(identity.pid(), identity.startTime() - 1, identity.executable()));
        guard.close();
        assertThat(foreign.isAlive()).isTrue();
    }

    @Test
    void leavesAProcessAloneThatRunsAnotherProgram() throws Exception {
        Process foreign = scenario.killLater(new ProcessBuilder("/bin/sleep", "600").start());
        ProcessIdentity identity = ProcessIdentity.of(foreign.pid()).orElseThrow();
        guard.start();
        guard.watch(new ProcessIdentity(identity.pid(), identity.startTime(), Path.of("/opt/nats-server")));
        guard.close();
        assertThat(foreign.isAlive()).isTrue();
    }

    @Test
    void anotherGuardTakesOverWhenTheGuardIsKilled() throws Exception {
        Process child = scenario.killLater(new ProcessBuilder("/bin/sleep", "600").start());
        guard.start();
        guard.watch(ProcessIdentity.of(child.pid()).orElseThrow());
        long first = guard.pid();
        Scenario.signal("KILL", first);
        Scenario.await("another guard", HangLimit.DURATION, () -> guard.pid() != 0 && guard.pid() != first);
        guard.close();
        Scenario.await("the end of the child", HangLimit.DURATION, () -> !child.isAlive());
    }

    @Test
    void signalsOfATerminalDoNotEndIt() throws Exception {
        guard.start();
        long pid = guard.pid();
        Scenario.await("its traps", HangLimit.DURATION, () -> ignores(pid));
        for (String signal : new String[] {"INT", "HUP", "QUIT", "TERM"}) {
            Scenario.signal(signal, pid);
        }
        assertThat(ProcessHandle.of(pid)).get().matches(ProcessHandle::isAlive);
    }

    /**
     * Checks that only the JVM holds the writing end of the pipe. Otherwise the pipe would stay open after the end of
     * the JVM.
     */
    @Test
    void theServerInheritsNothingButItsOutput() throws Exception {
        NatsServer server = scenario.started();
        try (Stream<Path> descriptors =
                Files.list(Path.of("/proc/" + server.pid().orElseThrow() + "/fd"))) {
            assertThat(descriptors.filter(ParentDeathGuardIT::isPipe)).hasSize(2);
        }
    }

    private static boolean ignores(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                    .filter(line -> line.startsWith("SigIgn:"))
                    .anyMatch(line -> (Long.parseLong(line.substring(7).strip(), 16) & (1 << 14)) != 0);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isPipe(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("pipe:");
        } catch (IOException closed) {
            return false;
        }
    }
}
