package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.stdio.StdioServer;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.testsupport.HangLimit;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the error after a time-out tells the truth, in Java, in the gateway and in the command. */
@Timeout(value = 5 * HangLimit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class SubmitTimeoutIT {
    private static final String MAIL = "'room':'queue','service':'mail'";
    private static final JobRequest HASTY = JobRequest.to("mail").timeout(Duration.ofMillis(300));

    @TempDir
    private Path directory;

    private TestNode node;
    private OutputStream responses;
    private Thread server;
    private PipeProgram program;

    /** The queue in the gateway's own client. */
    private JobQueue jobs;

    @BeforeEach
    void start() throws Exception {
        // No other test uses this address, so the ports stay free between two starts.
        node = TestNode.start(
                directory.resolve("data"), Map.of(NodeOption.HTTP, "127.83.0.1:0", NodeOption.NATS, "127.83.0.1:0"));
        Identity alice = Identity.create(directory.resolve("alice.seed"));
        CompletableFuture<UnibusClient> client = new CompletableFuture<>();
        Gateway gateway = Gateway.start("test", listener -> {
            client.complete(UnibusClient.builder(node.http())
                    .identity(alice)
                    .stateless()
                    .listener(listener)
                    .connect());
            return client.join();
        });
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        responses = Channels.newOutputStream(out.sink());
        server = new Thread(new StdioServer(gateway, Channels.newInputStream(in.source()), responses)::run);
        server.start();
        program = new PipeProgram(Channels.newOutputStream(in.sink()), Channels.newInputStream(out.source()));
        program.ask("rooms.create", "'subject':'queue','queue':true");
        program.ask("jobs.submit", MAIL + ",'key':'before','timeout_ms':60000");
        jobs = client.join().room("queue").jobs();
    }

    @AfterEach
    void stop() throws Exception {
        program.close();
        server.join();
        responses.close();
        node.close();
    }

    private String codeOf(String method, String params) throws Exception {
        return program.errorCode(program.begin(method, params + ",'timeout_ms':300"));
    }

    /** Returns the keys of all jobs, once a last one has followed whatever this client may still have held. */
    private List<String> keysAtTheEnd() {
        jobs.submit(JobRequest.to("mail").key("after").timeout(HangLimit.DURATION));
        return jobs.list().stream().map(job -> job.key().orElseThrow()).toList();
    }

    @Test
    void jobForAStoppedNodeIsNeverStored() throws Exception {
        Map<NodeOption, String> samePorts = Map.of(
                NodeOption.HTTP, node.http().getAuthority(),
                NodeOption.NATS, URI.create(node.bus()).getAuthority());
        Json events = program.open("events", "");
        node.close();
        String kind;
        do {
            kind = program.item(events).requiredText("kind");
        } while (!kind.equals("disconnected"));
        long start = System.nanoTime();

        assertThat(codeOf("jobs.submit", MAIL + ",'key':'a'")).isEqualTo("not-sent");
        assertThat(codeOf("jobs.submit_all", "'room':'queue','jobs':[{'service':'mail','key':'b'}]"))
                .isEqualTo("not-sent");
        assertThat(codeOf("jobs.submit", "'room':'never-used','service':'mail'"))
                .isEqualTo("not-sent");
        assertThatThrownBy(() -> jobs.submit(HASTY.key("c"))).isInstanceOf(UnreachableException.class);
        assertThatThrownBy(() -> jobs.submitAll(List.of(HASTY.key("d"))))
                .isInstanceOf(BulkSubmitException.class)
                .hasCauseInstanceOf(UnreachableException.class);
        assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start)).isLessThan(20);

        node = TestNode.start(directory.resolve("data"), samePorts);
        assertThat(keysAtTheEnd()).containsExactly("before", "after");
    }

    @Test
    void onlyTheJobOnItsWayToAFrozenNodeHasAnUnknownOutcome() throws Exception {
        signalServer("STOP");
        try {
            assertThatThrownBy(() -> jobs.submit(HASTY.key("sent").timeout(Duration.ofSeconds(1))))
                    .isInstanceOf(OutcomeUnknownException.class);
            assertThat(codeOf("jobs.submit", MAIL + ",'key':'a'")).isEqualTo("not-sent");
            assertThatThrownBy(() -> jobs.submit(HASTY.key("b"))).isInstanceOf(UnreachableException.class);
            CommandRun command = CommandRun.of("job submit queue mail x --key c --timeout 1s --url " + node.http()
                    + " --identity " + directory.resolve("alice.seed"));
            assertThat(command.err()).contains("was not sent within its time-out");
        } finally {
            signalServer("CONT");
        }
        assertThat(keysAtTheEnd()).containsExactly("before", "sent", "after");

        signalServer("STOP");
        try {
            assertThat(program.errorCode(program.begin("jobs.submit", MAIL + ",'timeout_ms':1000")))
                    .isEqualTo("outcome-unknown");
        } finally {
            signalServer("CONT");
        }
    }

    /** Signals the nats-server of this test's node. */
    private void signalServer(String name) throws Exception {
        ProcessHandle child = ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().command().orElse("").contains("nats-server")
                        && process.info().commandLine().orElse("").contains(directory.toString()))
                .findFirst()
                .orElseThrow();
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + child.pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
