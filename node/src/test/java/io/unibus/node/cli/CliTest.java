package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.unibus.cli.program.Version;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CliTest {
    private static final String ENDPOINT = "UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private record Result(int exitCode, String out, String err) {
        JsonObject json() {
            return JsonObject.parse(out.getBytes(StandardCharsets.UTF_8));
        }

        List<JsonObject> array() {
            return JsonObject.parseArray(out.getBytes(StandardCharsets.UTF_8));
        }
    }

    static Stream<CommandLine> commands() {
        return withSubcommands(RootCommand.commandLine());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpOfEveryCommandHasAnExample(CommandLine command) {
        assertThat(command.getUsageMessage()).containsPattern("Examples?:\\R  unibus \\w+");
    }

    @Test
    void aMessageWithAnAtSignIsNoFile() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "a seed");
        List<String> words = RootCommand.commandLineFor("send")
                .parseArgs("send", "--identity", "bob.seed", "team.chat", "@" + file)
                .subcommand()
                .matchedPositionalValue(1, List.of());
        assertThat(words).containsExactly("@" + file);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void commandIsTheSameWithoutTheOthers(CommandLine command) {
        String[] words = command.getCommandSpec().qualifiedName().split(" ", -1);
        CommandLine alone = RootCommand.commandLineFor(Arrays.copyOfRange(words, 1, words.length));
        for (int i = 1; i < words.length; i++) {
            alone = Objects.requireNonNull(alone.getSubcommands().get(words[i]));
        }
        assertThat(alone.getUsageMessage()).isEqualTo(command.getUsageMessage());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandRefusesAnUnknownOption(CommandLine command) {
        String[] words = (command.getCommandSpec().qualifiedName() + " --no-such-option").split(" ", -1);
        Result result = run(Arrays.copyOfRange(words, 1, words.length));
        boolean isPlugin = command.getCommandSpec().qualifiedName().equals("unibus check"); // where 2 means critical
        assertThat(result.exitCode()).isEqualTo(isPlugin ? 3 : 2);
        assertThat(isPlugin ? result.err() : result.out()).isEmpty();
        assertThat(isPlugin ? result.out() : result.err()).contains("--help").doesNotContain("Exception");
    }

    @ParameterizedTest
    @CsvSource({"node --htpp 127.0.0.1:1, --http", "user list --jsn, --json", "nodes, node", "user lst, list"})
    void mistypedWordsGetASuggestion(String words, String meant) {
        Result result = run(words.split(" ", -1));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user add UNOTAKEY --handle bob",
                "user show b!b",
                "user rename bob",
                "user add " + ENDPOINT + " --handle b!b",
                "user add " + ENDPOINT,
                "room show --identity x",
                "room invite --identity x team UNOTAKEY",
                "room list",
                "room list --identity x --url 127.0.0.1:8420",
                "room list --identity x --url localhost",
                "room list --identity x --url ftp://localhost",
                "room list --identity x --url http:",
                "request GET /rooms/news",
                "request --identity x GET",
                "node --http nowhere",
                "node --http 0.0.0.0:1",
                "node --op-timeout 2",
                "user",
                "room"
            })
    void wrongUseEndsWithTwo(String words) {
        Result result = run(words.split(" ", -1));
        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).startsWith("unibus: ").doesNotContain("Exception");
        assertThat(result.out()).isEmpty();
    }

    @Test
    void seedGivenForAnEndpointIsNotRepeated() {
        String seed = "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";
        Result result = run("user", "add", seed, "--handle", "bob");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).doesNotContain(seed).contains("seed");
    }

    @Test
    void secretGivenForTheNameOfItsFileIsNotRepeated() {
        String seed = "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";
        String key = "unibus-cluster-key-1:" + "a".repeat(43);
        for (Result result : List.of(
                run("room", "list", "--identity", seed, "--url", "http://127.0.0.1:9"),
                run("ca", "--cluster-key", key))) {
            assertThat(result.exitCode()).isEqualTo(78);
            assertThat(result.err()).doesNotContain(seed).doesNotContain(key).contains("name the file that holds it");
        }
    }

    @Test
    void emptyDirectoryIsNotTheWorkingDirectory() {
        Result result = run("user", "list", "--data-dir", "");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--data-dir: it is empty");
    }

    @Test
    void helpIsAlsoACommand() {
        assertThat(run("help", "room", "invite").out())
                .isEqualTo(run("room", "invite", "--help").out())
                .startsWith("Usage: unibus room invite");
        assertThat(run("help", "rooms").exitCode()).isEqualTo(2);
    }

    @Test
    void shellsCompleteCommandsAndOptions() {
        assertThat(run("completion", "bash").out())
                .startsWith("#!/usr/bin/env bash")
                .contains("accept-rollback");
        assertThat(run("completion", "zsh").out()).contains("bashcompinit");
        assertThat(run("completion", "fish").out())
                .contains("-f -a room -d 'Create rooms")
                .contains(
                        "'__fish_seen_subcommand_from room; and __fish_seen_subcommand_from create' -l history -r -d");
        assertThat(run("completion", "tcsh").exitCode()).isEqualTo(2);
    }

    @Test
    void versionIsOneLineOrJson() {
        assertThat(run("--version").out()).isEqualTo(run("version").out());
        assertThat(run("version").out()).startsWith("unibus ").hasLineCount(1);
        JsonObject json = run("version", "--json").json();
        assertThat(json.requiredString("unibus")).isNotEmpty();
        assertThat(json.requiredString("nats_server")).isNotEmpty();
        assertThat(json.requiredString("java")).isNotEmpty();
        assertThat(json.string("commit")).isEqualTo(Version.commit());
        json.refuseUnknownFields();
    }

    @Test
    void versionNamesTheServersInTheJarWhenAsked() {
        NatsBinary server = NatsBinary.bundled();
        assertThat(run("version", "--verbose").out())
                .startsWith(run("version").out())
                .contains("nats-server " + server.version() + " for ", "SHA-256 " + server.sha256());
        assertThat(run("version", "--verbose", "--json").json().objects("bundled"))
                .extracting(bundled -> bundled.requiredString("sha256"))
                .contains(server.sha256());
    }

    @Test
    void answerOfANodeForgesNoLineAndNoSignOfTheTerminal() throws IOException {
        byte[] problem = "{\"code\":\"no\",\"detail\":\"a\\nunibus: b\\u001b[2J\"}".getBytes(StandardCharsets.UTF_8);
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
            exchange.sendResponseHeaders(403, problem.length);
            exchange.getResponseBody().write(problem);
            exchange.close();
        });
        node.start();
        try {
            Result result = run(
                    "status", "--url", "http://127.0.0.1:" + node.getAddress().getPort());
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).isEqualTo("unibus: a\\nunibus: b\\u001b[2J (no)\n");
        } finally {
            node.stop(0);
        }
    }

    @Test
    void statusNamesFailedChecksAndTheClusterBelowItsVerdict() throws IOException {
        assertThat(statusLines("""
                {"ready":false,"checks":{"nats":"it restarts"},"bus_auth":"off","nats":{"address":"n:4222"},
                 "health":{"verdict":"not-ready","summary":"This node cannot serve now.","problems":[]},
                 "node":{"name":"n","version":"1.0.0","data_dir":"/d","started_at":"2020-01-01T00:00:00Z"},
                 "store":{"kind":"kv","replicas":3},
                 "cluster":{"name":"c","quorum":true,"failure_tolerance":1,"nodes":[],"buckets":[]}}
                """))
                .startsWith("NOT READY: This node cannot serve now.")
                .containsOnlyOnce(
                        "not ok: nats: it restarts", "Cluster c: works, and survives the loss of 1 more node");
    }

    private List<String> statusLines(String answer) throws IOException {
        byte[] status = answer.getBytes(StandardCharsets.UTF_8);
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, status.length);
            exchange.getResponseBody().write(status);
            exchange.close();
        });
        node.start();
        try {
            String url = "http://127.0.0.1:" + node.getAddress().getPort();
            return run("status", "--url", url).out().lines().toList();
        } finally {
            node.stop(0);
        }
    }

    @Test
    void flagsAreATableOrJson() {
        assertThat(run("flags").out()).startsWith("FLAG").hasLineCount(4);
        assertThat(run("flags", "--json").array())
                .extracting(flag -> flag.requiredString("flag"))
                .containsExactly("decentralized", "bus-auth", "bus-tls");
    }

    @Test
    void flagsThatAreNotAsDeclaredFailTheCheck() throws IOException {
        Path asDeclared = Files.writeString(
                directory.resolve("declared.properties"), "bus-auth = enforce\nstore = kv\ntls = auto\n");
        assertThat(run("flags", "--config", asDeclared.toString(), "--check").exitCode())
                .isZero();
        Path config =
                Files.writeString(directory.resolve("soft.properties"), "bus-auth = soft\nstore = kv\ntls = auto\n");
        assertThat(run("flags", "--config", config.toString()).exitCode()).isZero();
        Result differs = run("flags", "--config", config.toString(), "--check");
        assertThat(differs.exitCode()).isEqualTo(1);
        assertThat(differs.out()).hasLineCount(4);
        assertThat(differs.err()).contains("bus-auth is soft, declared enforce");
    }

    @Test
    void identityIsMadeOnceAndShown() {
        String file = directory.resolve("alice.seed").toString();
        Result made = run("identity", "new", file, "--json");
        assertThat(made.exitCode()).isZero();
        String endpoint = made.json().requiredString("endpoint");
        assertThat(run("identity", "show", file).out()).isEqualTo(endpoint + System.lineSeparator());
        assertThat(run("identity", "show", file, "--json").json().requiredString("endpoint"))
                .isEqualTo(endpoint);
        Result again = run("identity", "new", file);
        assertThat(again.exitCode()).isEqualTo(78);
        assertThat(again.out()).isEmpty();
    }

    @Test
    void usersAreKeptInTheStoreOfTheHost() {
        String dataDir = directory.resolve("data").toString();
        Result before = run("user", "list", "--data-dir", dataDir);
        assertThat(before.exitCode()).isEqualTo(78);
        assertThat(before.err()).contains("there is no store in");

        Result added = run("user", "add", ENDPOINT, "--handle", "alice", "--admin", "--data-dir", dataDir, "--json");
        assertThat(added.exitCode()).as(added.err()).isZero();
        assertThat(added.err()).contains("created a new store in " + dataDir);
        assertThat(added.json().requiredString("role")).isEqualTo("admin");
        assertThat(run("user", "list", "--data-dir", dataDir).out())
                .startsWith("ENDPOINT")
                .contains("alice");
        assertThat(run("user", "list", "--data-dir", dataDir, "--json").array()).hasSize(1);
        Result shown = run("user", "show", ENDPOINT, "--data-dir", dataDir, "--json");
        assertThat(shown.json().requiredString("handle")).isEqualTo("alice");

        Result twice = run("user", "add", ENDPOINT, "--handle", "alice", "--data-dir", dataDir);
        assertThat(twice.exitCode()).isEqualTo(1);
        assertThat(twice.err()).contains("(user-exists)").doesNotContain("created");
        Result last = run("user", "revoke", "Alice", "--data-dir", dataDir);
        assertThat(last.exitCode()).isEqualTo(1);
        assertThat(last.err()).contains("(last-admin)");
    }

    @Test
    void usersAreNamedByTheirHandles() {
        String dataDir = directory.resolve("data").toString();
        run("user", "add", ENDPOINT, "--handle", "alice", "--data-dir", dataDir);
        assertThat(run("user", "show", "ALICE", "--data-dir", dataDir, "--json")
                        .json()
                        .requiredString("endpoint"))
                .isEqualTo(ENDPOINT);
        assertThat(run("user", "rename", "alice", "Alice.A", "--data-dir", dataDir)
                        .out())
                .contains("Alice.A", ENDPOINT);
        Result nobody = run("user", "revoke", "alice", "--data-dir", dataDir);
        assertThat(nobody.exitCode()).isEqualTo(1);
        assertThat(nobody.err()).contains("no user has the handle alice (user-not-found)");
        Result revoked = run("user", "revoke", "alice.a", "--data-dir", dataDir, "--json");
        assertThat(revoked.json().requiredString("status")).isEqualTo("revoked");
    }

    @Test
    void nodeThatIsNamedIsAskedOrNone() {
        String seed = directory.resolve("alice.seed").toString();
        run("identity", "new", seed);
        String nowhere = directory.resolve("nowhere").toString();
        for (Result result : List.of(
                run("status", "--data-dir", nowhere), run("room", "list", "--identity", seed, "--data-dir", nowhere))) {
            assertThat(result.exitCode()).isEqualTo(69);
            assertThat(result.err()).contains("no node runs in " + nowhere);
        }
        Result both = run("room", "list", "--identity", seed, "--data-dir", nowhere, "--url", "http://127.0.0.1:1");
        assertThat(both.exitCode()).isEqualTo(2);
        assertThat(run("status", "--data-dir", nowhere, "--url", "http://127.0.0.1:1")
                        .err())
                .as("status takes both")
                .contains("cannot connect to http://127.0.0.1:1");
        assertThat(run("status", "--url", "http://127.0.0.1:1", "-v").err()).contains("asking http://127.0.0.1:1\n");
    }

    @Test
    void seedIsNotTakenForTheHandleOfAUser() {
        String seed = "SU" + "A".repeat(56);
        Result result = run("user", "show", seed);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("private seed").doesNotContain(seed);
        assertThat(run("user", "show", ENDPOINT.substring(0, 55) + "A").err()).contains("U and 55 more characters");
    }

    @Test
    void nodeThatCannotBeReachedIsUnavailable() {
        String file = directory.resolve("alice.seed").toString();
        run("identity", "new", file);
        Result result = run("room", "list", "--identity", file, "--url", "http://127.0.0.1:1");
        assertThat(result.exitCode()).isEqualTo(69);
        assertThat(result.err()).contains("http://127.0.0.1:1");
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(CliTest::withSubcommands));
    }

    private static Result run(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine unibus = RootCommand.commandLineFor(words);
        unibus.setOut(new PrintWriter(out, true));
        unibus.setErr(new PrintWriter(err, true));
        int exitCode = unibus.execute(words);
        return new Result(exitCode, out.toString(), err.toString());
    }
}
