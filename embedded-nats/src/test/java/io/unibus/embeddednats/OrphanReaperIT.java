package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a start ends the servers of an earlier run and no other process. */
class OrphanReaperIT {
    private final Scenario scenario = new Scenario();

    @AfterEach
    void end() throws Exception {
        scenario.close();
    }

    @Test
    void aLeftoverServerIsEndedBeforeTheStart() throws Exception {
        Process leftover = leftover(scenario.binary.executable());
        NatsServer server = scenario.started();
        assertEnded(leftover);
        assertThat(scenario.servers()).hasSize(1);
        assertThat(server.restarts()).isZero();
    }

    @Test
    void aStoppedLeftoverIsKilled() throws Exception {
        Process leftover = leftover(scenario.binary.executable());
        Scenario.signal("STOP", leftover.pid());
        scenario.started();
        assertEnded(leftover);
    }

    @Test
    void aLeftoverWhoseProgramWasReplacedIsFound() throws Exception {
        Process leftover = leftover(scenario.binary.executable());
        Files.delete(scenario.binary.executable());
        NatsBinary.bundled().installInto(scenario.bin);
        scenario.started();
        assertEnded(leftover);
    }

    /** Waits until Java has noticed the end of the process, which happens on another thread a moment later. */
    private static void assertEnded(Process process) throws InterruptedException {
        assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aForeignProcessUnderTheRecordedPidIsLeftAlone() throws Exception {
        Process foreign = scenario.killLater(new ProcessBuilder("/bin/sleep", "600").start());
        Files.createDirectories(scenario.data);
        Files.writeString(scenario.data.resolve("nats-server.pid"), Long.toString(foreign.pid()));
        scenario.started();
        assertThat(foreign.isAlive()).isTrue();
    }

    @Test
    void aServerOfAnotherDirectoryIsLeftAlone() throws Exception {
        Path elsewhere =
                Files.createDirectories(scenario.root.resolve("elsewhere")).resolve("nats-server");
        Files.copy(scenario.binary.executable(), elsewhere);
        Process foreign = leftover(elsewhere);
        scenario.started();
        assertThat(foreign.isAlive()).isTrue();
    }

    @Test
    void aServerWithAnotherConfigurationIsLeftAlone() throws Exception {
        Process other = start(scenario.binary.executable(), scenario.root.resolve("other.conf"));
        scenario.started();
        assertThat(other.isAlive()).isTrue();
    }

    /** Starts a server with the scenario's configuration file and without a supervisor. */
    private Process leftover(Path program) throws IOException, InterruptedException {
        return start(program, PrivateFiles.directory(scenario.data).resolve("nats-server.conf"));
    }

    private Process start(Path program, Path config) throws IOException, InterruptedException {
        Path ports = Files.createDirectories(scenario.root.resolve("ports"));
        Files.writeString(config, """
                port: -1
                host: "127.0.0.1"
                ports_file_dir: "%s"
                """.formatted(ports));
        Process process = scenario.killLater(new ProcessBuilder(program.toString(), "-c", config.toString())
                .directory(config.resolveSibling(".").toFile()) // as a node starts it
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start());
        Path file = ports.resolve("nats-server_" + process.pid() + ".ports");
        Scenario.await("its start", HangLimit.DURATION, () -> Files.exists(file));
        return process;
    }
}
