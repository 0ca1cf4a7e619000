package io.unibus.cluster.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.sun.net.httpserver.HttpServer;
import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Peers of the {@linkplain ReleasedTree last release} work with this build. */
final class ReleasedPeersIT {
    private static final int EXIT_NO_WORKER = 69;
    private static final String INITIALIZE = """
            {"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-11-25",\
            "capabilities":{},"clientInfo":{"name":"test","version":"1"}}}
            """;
    private static final String CALL_TOOL = """
            {"jsonrpc":"2.0","method":"notifications/initialized"}
            {"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"who","arguments":{"room":"team"}}}
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void callsJobsMcpFilesAndQueuesPassBetweenVersions() throws Exception {
        assertAllPasses(/* isWorkerReleased= */ true);
    }

    @Test
    void workPassesFromACallerOfTheLastRelease() throws Exception {
        assertAllPasses(/* isWorkerReleased= */ false);
    }

    @Test
    void forgottenWorkerStopsAtAnUpgradeAndItsJobsGoOn() throws Exception {
        Team team = meet(/* isWorkerReleased= */ true);
        createQueue(team, team.worker);
        String running = team.worker.run("job submit work shout --lease 5s", "running");
        String waiting = team.worker.run("job submit work shout --key waiting", "waiting");
        Path begun = scenario.directory("begun");
        try (Running old = team.worker.start(
                "serve work shout --jobs --concurrency 1 -- sh -c", "touch \"$0\"; exec sleep 600", begun.toString())) {
            Await.until("the start of the job", HangLimit.DURATION, () -> Files.exists(begun));

            team.caller.run("room upgrade work", "");

            old.await("use a newer unibus");
            Await.until("the end of the worker", HangLimit.DURATION, () -> !old.process.isAlive());
            assertThat(old.process.exitValue()).isNotZero();
        }
        Unibus.Result refused = team.worker.attempt("job submit work shout", "refused");
        assertThat(refused.errors()).contains("use a newer unibus");
        assertThat(refused.exitCode()).isNotZero();
        team.worker.run("send team --wait", "", "other rooms still work");

        try (Running service = team.caller.start("serve work shout --jobs -- tr a-z A-Z")) {
            service.await("shout");
            assertThat(team.caller.run("job result work " + running.strip(), ""))
                    .isEqualTo("RUNNING");
            assertThat(team.caller.run("job result work " + waiting.strip(), ""))
                    .isEqualTo("WAITING");
        }
    }

    @Test
    void queueOnANodeOfTheLastReleaseWaitsForItsUpgradeAfterWhichThatNodeRefusesTheData() throws Exception {
        String release = ReleasedTree.provide(scenario.unibus()) + "/node/target/unibus.jar";
        Path data = scenario.directory("data");
        Member owner = new Member("owner", Unibus.root());
        Path seed = owner.home.resolve("seed");
        Identity.create(seed);
        String[] onNode = {"--identity=" + seed, "--data-dir=" + data};
        Supplier<NodeProcess.Builder> aNode = () -> scenario.aNode().in(data).with("--bus-auth", "off");
        NodeProcess old = aNode.get().environment("UNIBUS_JAR", release).start();
        assertThat(old.awaitReady().version()).isEqualTo(ReleasedTree.VERSION);

        assertThat(owner.attempt("room create work --queue", "", onNode).errors())
                .contains("unibus room upgrade work");
        owner.run("job submit work shout", "early", onNode);
        assertThat(owner.attempt("room upgrade work", "", onNode).errors()).contains("(nodes-outdated)");

        old.stop();
        NodeProcess upgraded = aNode.get().start();
        upgraded.awaitReady();
        assertThat(owner.run("room upgrade work", "", onNode)).contains("now has");
        assertThat(owner.run("job list work", "", onNode)).contains("shout");

        upgraded.stop();
        scenario.expectError("schema has version 11");
        NodeProcess back = aNode.get().environment("UNIBUS_JAR", release).start();
        assertThat(back.awaitExit(HangLimit.DURATION)).isEqualTo(78);
        assertThat(back.log()).contains("start it with a newer unibus");
    }

    /** Lets the member of the last release create the queue {@code work}, of which both are owners. That release reads no newer one. */
    private static void createQueue(Team team, Member released) throws IOException {
        Member other = released.equals(team.worker) ? team.caller : team.worker;
        String user = team.worker.run("user show " + other.name + " --json --profile default", "");
        released.run("room create work --queue --name " + released.name, "");
        released.run(
                "room invite work --owner --name " + other.name,
                "",
                JsonObject.parse(user.getBytes(UTF_8)).requiredString("endpoint"));
    }

    private void assertAllPasses(boolean isWorkerReleased) throws Exception {
        Team team = meet(isWorkerReleased);

        assertCallsPass(team.worker, team.caller);
        assertCallsWait(team.worker, team.caller);
        assertMcpPassesOverStdio(team.worker, team.caller);
        assertMcpPassesOverHttp(team.worker, team.caller);
        assertFilesPass(team.worker, team.caller);
        Member released = isWorkerReleased ? team.worker : team.caller;
        createQueue(team, released);
        assertQueuePasses(team.worker, team.caller);
        released.run("room upgrade work", "");
        assertFlowPasses(team.worker, team.caller);
        assertQuestionPasses(team.worker, team.caller);
    }

    private record Team(Member worker, Member caller) {}

    /** Starts a node of this build, and brings a member of each version into the room {@code team}. */
    private Team meet(boolean isWorkerReleased) throws IOException {
        Path release = ReleasedTree.provide(scenario.unibus());
        Member worker = new Member("worker", isWorkerReleased ? release : Unibus.root());
        Member caller = new Member("caller", isWorkerReleased ? Unibus.root() : release);
        assertThat((isWorkerReleased ? worker : caller).run("version", "")).contains(ReleasedTree.VERSION);
        Path data = scenario.directory("data");
        scenario.aNode()
                .in(data)
                .with("--bus-auth", "enforce", "--history-streams", isWorkerReleased ? "0" : "64")
                .start()
                .awaitReady();
        worker.run(
                "join",
                scenario.unibus()
                        .run("invite", "--name=worker", "--admin", "--data-dir=" + data)
                        .output());
        worker.run("room create team --name worker --history 1h", "");
        try (Running invite = worker.start("invite team --name caller")) {
            caller.run("join", invite.await("unibus1\\S+\\n"));
        }
        return new Team(worker, caller);
    }

    private static void assertCallsPass(Member worker, Member caller) throws IOException {
        String manyParts = manyLines();
        try (Running service = worker.start("serve team filter -- grep line")) {
            service.await("serving");

            Unibus.Result reply = caller.call("filter", manyParts);
            assertThat(reply.exitCode()).as(reply.errors()).isZero();
            assertThat(reply.output().equals(manyParts))
                    .as("the reply is complete")
                    .isTrue();
            Unibus.Result failed = caller.call("filter", "no match");
            assertThat(failed.exitCode()).isNotZero();
            assertThat(failed.errors()).contains("exit code 1");
        }
    }

    private static void assertCallsWait(Member worker, Member caller) throws IOException {
        try (Running first = caller.start("call team slow --wait one");
                Running second = caller.start("call team slow --wait two");
                Running service =
                        worker.start("serve team slow --concurrency 1 --", "sh", "-c", "sleep 3; tr a-z A-Z")) {
            service.await("serving");
            assertThat(first.await("ONE") + second.await("TWO")).isEqualTo("ONETWO");
        }
    }

    private static void assertFilesPass(Member receiver, Member sender) throws IOException {
        Path sent = Files.writeString(sender.home.resolve("report.txt"), manyLines());
        Path received = receiver.home.resolve("copy.txt");

        sender.run("file put team", "", sent.toString());
        receiver.run("file get team report.txt -o", "", received.toString());

        assertThat(received).hasSameBinaryContentAs(sent);
    }

    private static void assertQueuePasses(Member worker, Member caller) throws IOException {
        String early = caller.run("job submit work shout --key early --priority 5 --group one", "before the worker");
        caller.run("job schedule work leap report sales --cron", "", "0 9 29 2 *");
        try (Running service = worker.start("serve work shout --jobs -- tr a-z A-Z")) {
            service.await("shout");

            assertThat(caller.run("job result work " + early.strip(), "")).isEqualTo("BEFORE THE WORKER");
            assertThat(caller.run("job submit work shout --key early --wait", "ignored"))
                    .isEqualTo("BEFORE THE WORKER");
            String large = manyLines();
            assertThat(caller.run("job submit work shout --wait", large).equals(large.toUpperCase(Locale.ROOT)))
                    .as("the result, which is a file like the job, is complete")
                    .isTrue();
        }
        assertThat(worker.run("job schedules work --json", "")).contains("leap", "0 9 29 2 *");
    }

    /** Runs a parent in one version, while its child and its signal come from the other. */
    private static void assertFlowPasses(Member worker, Member caller) throws IOException {
        String script =
                "export UNIBUS_JAR=\"$1\"; \"$0\" job spawn page read tide && \"$0\" job join page && \"$0\" job wait go";
        caller.run("value put work model small", "");
        String parent = caller.run("job submit work report", "").strip();
        caller.run("job signal work " + parent + " go yes", "");
        try (Running children = caller.start("serve work read --jobs -- tr a-z A-Z");
                Running parents =
                        worker.start("serve work report --jobs -- sh -c", script, worker.launcher(), worker.jar())) {
            children.await("read");
            parents.await("report");

            assertThat(caller.run("job result work " + parent, "")).isEqualTo("TIDEyes");
        }
        assertThat(worker.run("value get work model", "")).isEqualTo("small");
    }

    /** Lets one version ask in the upgraded queue {@code work}, while the other lists the question and answers it. */
    private static void assertQuestionPasses(Member worker, Member caller) throws IOException {
        String script = "UNIBUS_JAR=\"$1\" \"$0\" job ask ship Today --choice Yes --choice No --allow caller --json";
        try (Running service =
                        worker.start("serve work ship --jobs -- sh -c", script, worker.launcher(), worker.jar());
                Running questions = caller.start("job questions work --follow --json")) {
            String job = caller.run("job submit work ship", "").strip();
            service.await("ship");
            assertThat(questions.await(".*Today.*\\n")).contains(job, "[\"Yes\",\"No\"]");

            caller.run("job answer work " + job + " no --comment tomorrow", "");

            assertThat(caller.run("job result work " + job, "")).contains("\"No\"", "\"tomorrow\"", "\"caller\"");
        }
    }

    /**
     * Returns the first outcome of a call other than {@code no-worker}, with which the call has not run. A caller looks for only a
     * second, which a worker on a busy machine can miss. The HTTP relay has no {@code --wait}.
     */
    private static <T> T awaitWorker(Callable<T> call, Predicate<T> foundNoWorker) {
        Deque<T> outcomes = new ArrayDeque<>();
        Polling.everyMillis(100).await("a worker", () -> {
            outcomes.add(call.call());
            return !foundNoWorker.test(outcomes.getLast());
        });
        return outcomes.getLast();
    }

    private static String manyLines() {
        return IntStream.range(0, 300_000)
                .mapToObj(number -> "line " + number + "\n")
                .collect(Collectors.joining());
    }

    /** Exposes {@code mcp rooms}, a real server that needs no download. */
    private static void assertMcpPassesOverStdio(Member worker, Member caller) throws IOException {
        try (Running server = worker.start(
                "mcp expose team tools --", "env", "UNIBUS_JAR=" + worker.jar(), worker.launcher(), "mcp", "rooms")) {
            server.await("exposing");
            try (Running client = caller.start("mcp connect team tools --wait " + HangLimit.SECONDS + "s")) {
                client.write(INITIALIZE);
                assertThat(client.await(".*\"id\":1.*\\n")).contains("serverInfo");
                client.write(CALL_TOOL);
                assertThat(client.await(".*\"id\":2.*\\n")).contains("\"name\":\"caller\"", "\"name\":\"worker\"");
            }
        }
    }

    private void assertMcpPassesOverHttp(Member worker, Member caller) throws Exception {
        String result = "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{}}";
        CompletableFuture<String> received = new CompletableFuture<>();
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/mcp", exchange -> {
            try (exchange) {
                received.complete(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(result.getBytes(UTF_8));
            }
        });
        backend.start();
        Path token = scenario.directory("token");
        try (Running server = worker.start("mcp expose team web --http http://127.0.0.1:"
                        + backend.getAddress().getPort() + "/mcp");
                Running relay =
                        caller.start("mcp connect team web --http 127.0.0.1:0 --token-file", token.toString())) {
            server.await("exposing");
            HttpRequest request = HttpRequest.newBuilder(URI.create(relay.await("http://\\S+/mcp")))
                    .header("Authorization", "Bearer " + Files.readString(token).strip())
                    .header("Content-Type", "application/json")
                    .version(HttpClient.Version.HTTP_1_1)
                    .timeout(HangLimit.DURATION)
                    .POST(HttpRequest.BodyPublishers.ofString(INITIALIZE))
                    .build();

            HttpClient http = HttpClient.newHttpClient();
            HttpResponse<String> response = awaitWorker(
                    () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                    answer -> answer.body().contains("no-worker"));

            assertThat(response.body()).isEqualTo(result);
            assertThat(received.getNow("").strip()).isEqualTo(INITIALIZE.strip());
        } finally {
            backend.stop(0);
        }
    }

    /** A member with a profile of its own, who runs the commands of one source tree. */
    private final class Member {
        private final String name;
        private final Path home;
        private final Path tree;

        Member(String name, Path tree) throws IOException {
            this.name = name;
            this.home = Files.createDirectory(scenario.directory(name));
            this.tree = tree;
        }

        String launcher() {
            return tree.resolve("bin/unibus").toString();
        }

        String jar() {
            return tree.resolve("node/target/unibus.jar").toString();
        }

        String run(String words, String input, String... further) throws IOException {
            Unibus.Result result = attempt(words, input, further);
            assertThat(result.exitCode()).as("%s: %s", words, result.errors()).isZero();
            return result.output();
        }

        Unibus.Result call(String service, String input) {
            return awaitWorker(
                    () -> attempt("call team " + service, input), result -> result.exitCode() == EXIT_NO_WORKER);
        }

        Unibus.Result attempt(String words, String input, String... further) throws IOException {
            Path file = Files.writeString(home.resolve("input"), input);
            return scenario.unibus().run(builder(words, further).redirectInput(file.toFile()), HangLimit.DURATION);
        }

        Running start(String words, String... further) throws IOException {
            Path log = Files.createTempFile(home, "command-", ".out");
            ProcessBuilder builder =
                    builder(words, further).redirectErrorStream(true).redirectOutput(log.toFile());
            return new Running(builder.start(), log);
        }

        private ProcessBuilder builder(String words, String... further) {
            ProcessBuilder builder = scenario.unibus().builder(List.of(words.split(" ", -1)));
            builder.command().set(0, launcher());
            builder.command().addAll(List.of(further));
            builder.environment().put("UNIBUS_JAR", jar());
            builder.environment().put("XDG_CONFIG_HOME", home.toString());
            return builder;
        }
    }

    /** A command whose output and errors go to one file. */
    private record Running(Process process, Path log) implements AutoCloseable {
        void write(String text) throws IOException {
            process.getOutputStream().write(text.getBytes(UTF_8));
            process.getOutputStream().flush();
        }

        /** Waits until the command has printed a match of a pattern, and returns the match. */
        String await(String pattern) {
            return Await.value(pattern + " in " + log, HangLimit.DURATION, () -> {
                boolean isAlive = process.isAlive();
                String printed = contentOf(log.toFile(), UTF_8);
                Optional<String> match = Pattern.compile(pattern)
                        .matcher(printed)
                        .results()
                        .map(MatchResult::group)
                        .findFirst();
                assertThat(isAlive || match.isPresent())
                        .as("the command has exited: %s", printed)
                        .isTrue();
                return match;
            });
        }

        @Override
        public void close() {
            process.destroy();
            Await.until("the exit of the command that writes " + log, HangLimit.DURATION, () -> !process.isAlive());
        }
    }
}
