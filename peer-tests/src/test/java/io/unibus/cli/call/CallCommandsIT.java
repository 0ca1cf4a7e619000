package io.unibus.cli.call;

import static io.unibus.cli.call.ServiceScene.awaitGone;
import static io.unibus.cli.call.ServiceScene.exitCode;
import static io.unibus.cli.call.ServiceScene.lines;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code serve}, {@code call}, {@code who} and {@code job} against a node, as processes where signals or pipes matter. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class CallCommandsIT {
    private static ServiceScene scene;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void fileIsHashedAndAStoppedCallerLeavesNoChild() throws Exception {
        Process serve = scene.serve("sum", "--allow Alice", "echo $$; exec sha256sum");
        byte[] file = new byte[5 << 20];
        new Random(1).nextBytes(file);
        Process whole = scene.start("alice", "call team sum --from Bob");
        try (OutputStream input = whole.getOutputStream()) {
            input.write(file);
        }
        assertThat(new String(whole.getInputStream().readAllBytes(), UTF_8))
                .endsWith(HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(file)) + "  -\n");
        assertThat(exitCode(whole)).isZero();
        assertThat(scene.run("bob", "call team sum x").err()).endsWith("(not-allowed)\n");

        Process stopped = scene.start("alice", "call team sum");
        String child = lines(stopped.getInputStream()).readLine();
        stopped.toHandle().destroy();

        assertThat(exitCode(stopped)).isEqualTo(143);
        assertThat(stopped.getErrorStream()).isEmpty();
        awaitGone(child);
        serve.toHandle().destroy();
        assertThat(exitCode(serve)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--raw", "--json"})
    void messageCannotControlATerminal(String format) throws Exception {
        List<String> onTerminal =
                List.of("bash", "-c", "SHELL=$BASH exec script -qec \"exec $(printf '%q ' \"$@\")\" /dev/null", "bash");
        Process listen = scene.startBy(onTerminal, "alice", "listen team --count 1 " + format);
        BufferedReader terminal = lines(listen.getInputStream());
        assertThat(terminal.lines().anyMatch(line -> line.startsWith("listening to")))
                .isTrue();

        var unused = scene.bob.publish("a\u001b[2J\u009bb");

        assertThat(terminal.readLine()).containsIgnoringCase("a\\u001b[2J\\u009bb");
        assertThat(exitCode(listen)).isZero();
    }

    @Test
    void commandGetsTheLocaleThatTheLauncherHasReplaced() throws Exception {
        List<String> launcher = List.of("env", "LC_ALL=C");
        Process serve = scene.startBy(launcher, "bob", "serve team locale", "--", "printenv", "LC_ALL");
        assertThat(serve.errorReader(UTF_8).readLine()).startsWith("serving");

        assertThat(scene.alice.request(CallRequest.to("locale")).text()).isEqualTo("C\n");

        serve.toHandle().destroy();
        assertThat(exitCode(serve)).isZero();
    }

    @Test
    void sigtermLetsACallFinish() throws Exception {
        Process serve = scene.serve("slow", "", "echo begun; cat");
        OutgoingCall call = scene.alice.call("slow");
        BufferedReader reply = lines(call.input());
        assertThat(reply.readLine()).isEqualTo("begun");

        serve.toHandle().destroy();

        assertThat(serve.errorReader(UTF_8).readLine()).contains("finishing what runs, for at most 30 s");
        call.send("late");
        call.finish();
        assertThat(reply.lines()).containsExactly("late");
        assertThat(exitCode(serve)).isZero();
    }

    @Test
    void endOfTheGraceCancelsCallsAndEndsTheirProcesses() throws Exception {
        Process serve = scene.serve("endless", "--grace 0s", "sleep 1800 & echo $$ $!; wait");
        OutgoingCall call = scene.alice.stream("endless", "");
        String pids = call.next().orElseThrow().text().strip();

        serve.toHandle().destroy();

        assertThat(exitCode(serve)).isZero();
        assertThat(catchThrowableOfType(CallException.class, call::next).code()).isEqualTo(CallException.CANCELLED);
        awaitGone(pids);
    }

    @Test
    void killedServeTakesItsProcessesAlong() throws Exception {
        Process serve = scene.serve("doomed", "", "echo $$ $(setsid sleep 1800 >/dev/null & echo $!); exec sleep 1800");
        try (OutgoingCall call = scene.alice.stream("doomed", "")) {
            String pids = lines(call.input()).readLine();

            serve.destroyForcibly();

            awaitGone(pids);
        }
    }

    @Test
    void closedInputIsAnEmptyBodyAndAClosedOutputCancels() throws Exception {
        CompletableFuture<String> endCode = new CompletableFuture<>();
        ServiceHandle service = scene.bob.serve("count", call -> {
            call.send(call.bytes().length + "\n");
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                endCode.complete(catchThrowableOfType(CallException.class, () -> call.send("late"))
                        .code());
            }
        });
        Process call = scene.startJavaBy(List.of("sh", "-c", "exec \"$@\" <&-", "sh"), "alice", "call team count");
        assertThat(lines(call.getInputStream()).readLine()).isEqualTo("0");

        call.getInputStream().close();

        assertThat(exitCode(call)).isEqualTo(1);
        assertThat(call.getErrorStream()).isEmpty();
        assertThat(endCode).succeedsWithin(HangLimit.DURATION).isEqualTo(CallException.CANCELLED);
        service.close();
    }

    @Test
    void jobsWaitForAWorkerAndAreListed() throws Exception {
        scene.queue("jobs", 1 << 20);
        String first = scene.run("alice", "job submit jobs shout --key one hello")
                .out()
                .strip();
        assertThat(scene.run("alice", "job submit jobs shout --key one --wait --timeout 1s hello")
                        .exitCode())
                .isEqualTo(75);

        String script = "tr a-z A-Z | grep HELLO && echo $JOB_ID $JOB_ATTEMPT $CALLER_NAME";
        Process serve = scene.start("bob", "serve jobs shout --jobs", "--", "sh", "-c", script);

        Process wait = scene.start("alice", "job submit jobs shout --key one --wait hello");
        assertThat(lines(wait.getInputStream()).lines()).containsExactly("HELLO", first + " 1 Alice");
        assertThat(exitCode(wait)).isZero();
        CommandRun failed = scene.run("alice", "job submit jobs shout --attempts 1 --wait bye");
        assertThat(failed.err()).contains("exit code 1 (failed)");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(JsonObject.parseArray(scene.run("bob", "job list jobs --state done,failed --json")
                        .out()
                        .getBytes(UTF_8)))
                .extracting(job -> job.string("state").orElseThrow())
                .containsExactlyInAnyOrder("done", "failed");
        serve.toHandle().destroy();
        assertThat(exitCode(serve)).isZero();
    }

    @Test
    void exitCodeTellsWhetherToTryAgainAndTextsAreEscaped() {
        ServiceOffer offer = ServiceOffer.named("one").concurrency(1).description("a\u001b[2J\u009bb");
        ServiceHandle service = scene.bob.serve(offer, call -> {
            if (call.next().orElseThrow().text().equals("fail")) {
                throw new CallException(CallException.FAILED, "no\u001b[2J");
            }
            call.send("held");
            call.bytes();
        });
        assertThat(scene.run("alice", "call team one fail"))
                .isEqualTo(new CommandRun(1, "", "unibus: no\\u001b[2J (failed)\n"));
        assertThat(scene.run("alice", "call team one fail --from Alice").exitCode())
                .isEqualTo(69);
        assertThat(scene.run("alice", "call team one fail --from Eve").err())
                .contains("no member of the room has the signed name Eve");
        try (OutgoingCall holder = scene.alice.call(CallRequest.to("one").text("hold"))) {
            assertThat(holder.next()).isPresent();
            assertThat(scene.run("alice", "call team one fail").exitCode()).isEqualTo(75);
        }
        assertThat(scene.run("alice", "who team").out())
                .containsPattern("Bob +[0-9a-f]{8} +one +1 call +a\\\\u001b\\[2J\\\\u009bb\n");
        service.close();
    }
}
