package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.McpPrograms;
import io.unibus.client.RevokedException;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberName;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The official TypeScript and Python clients of MCP use {@code server-everything} through a room, and each tool of {@code mcp
 * rooms}, while the node of all bridges is killed. The scripts in {@code mcp/src/test/interop/clients} check the results. Needs
 * Node.js 22, and Python with the package {@code mcp}, in {@code $MCP_TEST_TOOLS/bin}.
 */
@Tag("alone")
final class McpClientsIT {
    private static final String SERVER = "node_modules/@modelcontextprotocol/server-everything/dist/index.js";
    private static final String LOST = "lost the connection to the bus";
    private static final int STEPS = 12;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** A process whose output and errors go to one file. */
    private record Program(Process process, Path log) {
        String output() {
            try {
                return Files.readString(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        long count(String text) {
            return output().lines().filter(line -> line.contains(text)).count();
        }

        void awaitLine(String text) {
            Await.until(text + " in " + log, HangLimit.DURATION, () -> count(text) > 0 || !process.isAlive());
            assertThat(output()).contains(text);
        }

        int exitCode() throws InterruptedException {
            assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .as(this::output)
                    .isTrue();
            return process.exitValue();
        }
    }

    @Test
    void clientsKeepWorkingWhileTheirNodeIsKilled() throws Exception {
        String python = python();
        McpPrograms programs = McpPrograms.install("clients");
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        Identity owner = Identity.create(scenario.directory("owner.seed"));
        Identity model = Identity.create(scenario.directory("model.seed"));
        cluster.addAdmin(owner.endpoint());
        cluster.awaitReplicas(3);
        ClusterNode victim = cluster.node(1);
        ControlPlaneClient.of(victim.url(), owner)
                .addUser(new AddUserRequest(model.endpoint(), new Handle("model"), UserRole.MEMBER));
        try (UnibusClient bus = connect(cluster.node(2), owner)) {
            createRooms(bus, model.endpoint());
            Program expose = start(
                    "expose",
                    unibus("owner", victim, "mcp", "expose", "team", "everything"),
                    List.of("--"),
                    programs.command(SERVER, "stdio"));
            expose.awaitLine("exposing everything");
            String script = Unibus.root()
                    .resolve("mcp/src/test/interop/clients/client.py")
                    .toString();
            // They start in turn. A login that meets the reload for another's rooms is refused, and goes to the next
            // node.
            Program typescript = start("typescript", programs.command("clients/client.mjs"), unibus("model", victim));
            typescript.awaitLine("ready");
            List<Program> clients =
                    List.of(typescript, start("python", List.of(python, script), unibus("model", victim)));

            killDuringLongCalls(victim, clients);

            for (Program client : clients) {
                assertThat(client.exitCode()).as(client::output).isZero();
                assertThat(client.count(LOST))
                        .as("`connect` and `rooms` used that node")
                        .isGreaterThanOrEqualTo(2);
            }
            assertThat(expose.output()).contains(LOST);
            expose.process().destroy();
            assertThat(expose.exitCode()).as(expose::output).isZero();
        }
    }

    private static void killDuringLongCalls(ClusterNode victim, List<Program> clients) throws IOException {
        clients.forEach(client -> client.awaitLine("ready"));
        for (Program client : clients) {
            try (OutputStream input = client.process().getOutputStream()) {
                input.write('\n');
            }
        }
        clients.forEach(client -> client.awaitLine("progress"));
        victim.killHost();
        assertThat(clients).as("are within their calls").allMatch(client -> client.count("progress") < STEPS);
    }

    private String python() {
        String advice = "this test needs Python with the package mcp in $MCP_TEST_TOOLS/bin";
        String tools = System.getenv().getOrDefault("MCP_TEST_TOOLS", "");
        Path python = Path.of(tools, "bin", "python3").toAbsolutePath();
        assumeTrue(!tools.isEmpty() && Files.isExecutable(python), advice);
        ProcessBuilder probe = new ProcessBuilder(python.toString(), "-I", "-c", "import mcp.client.stdio");
        assumeTrue(scenario.unibus().run(probe, HangLimit.DURATION).exitCode() == 0, advice);
        return python.toString();
    }

    private static UnibusClient connect(ClusterNode node, Identity identity) {
        return Await.value("a user to be known at " + node, HangLimit.DURATION, () -> {
            try {
                return Optional.of(UnibusClient.builder(node.url())
                        .identity(identity)
                        .stateless()
                        .connect());
            } catch (RevokedException e) {
                return Optional.empty();
            }
        });
    }

    /** Creates the rooms, in which the owner answers messages, calls and jobs in upper case. */
    private static void createRooms(UnibusClient bus, Endpoint model) {
        Optional<MemberName> name = Optional.of(new MemberName("Owner"));
        BusRoom team = bus.createRoom(Optional.of(new Subject("team")), RoomPolicy.DEFAULT, name);
        team.invite(model, "Model");
        team.serve("shout", call -> call.reply(call.text().toUpperCase(Locale.ROOT)));
        team.subscribe(message -> {
            if (!message.isMine()) {
                var unused = team.publish(message.text().toUpperCase(Locale.ROOT));
            }
        });
        RoomPolicy stored = RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 4 << 20));
        BusRoom queue = bus.createRoom(Optional.of(new Subject("queue")), stored, name);
        queue.invite(model, "Model");
        queue.jobs().work("shout", job -> job.reply(job.text().toUpperCase(Locale.ROOT)));
    }

    private List<String> unibus(String person, ClusterNode node, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--url", node.url().toString()));
        arguments.addAll(
                List.of("--identity", scenario.directory(person + ".seed").toString()));
        return scenario.unibus().builder(arguments).command();
    }

    /** Starts a command, given in parts, with the environment that {@code bin/unibus} needs. */
    @SafeVarargs
    private Program start(String name, List<String>... parts) throws IOException {
        List<String> command = new ArrayList<>();
        for (List<String> part : parts) {
            command.addAll(part);
        }
        Path log = scenario.directory(name + ".out");
        ProcessBuilder builder = scenario.unibus().builder(List.of()).command(command);
        return new Program(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }
}
