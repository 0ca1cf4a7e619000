package io.unibus.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.cli.Main;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.ReservedPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands and the library with profiles, against a node with TLS that lets only its users in. */
@SuppressWarnings("NullAway.Init")
final class ProfileCommandsIT {
    @TempDir
    private static Path directory;

    private static TestNode node;
    private static CommandRun ca;
    private static X509Certificate authority;
    private static Profile admin;

    @BeforeAll
    static void start() throws CertificateException {
        node = TestNode.start(
                directory.resolve("data"),
                Map.of(NodeOption.BUS_AUTH, "enforce", NodeOption.TLS, "auto"),
                Map.of("UNIBUS_PROFILE", "default"));
        ca = CommandRun.of("ca --data-dir " + directory.resolve("data"));
        authority = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(ca.out().getBytes(StandardCharsets.UTF_8)));
        admin = profile("default", newIdentity(), node.http());
        node.addUser(admin.identity(), "alice", UserRole.ADMIN);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void commandsAndLibraryNeedOnlyTheProfile() {
        succeed(admin, "room create team.chat --history 1h");
        succeed(admin, "send team.chat Hello");

        try (UnibusClient bus = UnibusClient.connect(admin.file().toString())) {
            assertThat(bus.room("team.chat")
                            .history(From.beginning())
                            .iterator()
                            .next()
                            .text())
                    .isEqualTo("Hello");
        }
        assertThat(directory.resolve("config/unibus/default.state")).isDirectory();
        assertThat(succeed(admin, "status").out()).contains("HTTP " + node.http());
    }

    @Test
    void adminManagesUsersFromAnywhereAndOthersDoNot() {
        Profile bob = profile("bob", newIdentity(), node.http());
        succeed(admin, "user add " + bob.identity().endpoint() + " --handle bob");
        succeed(bob, "room create bob.room");

        assertThat(run(bob, "user list").err()).contains("admin");
        assertThat(succeed(admin, "user list").out()).contains("alice", "bob");
        succeed(admin, "user rename BOB robert");
        assertThat(succeed(admin, "user show robert").out())
                .contains(bob.identity().endpoint().nkey());
        assertThat(run(admin, "user show bob").err()).contains("no user has the handle bob");
        CommandRun revoked = succeed(admin, "user revoke robert");
        assertThat(revoked.out()).contains("revoked").containsPattern("bob.room +owner +none");
        assertThat(revoked.err()).contains("1 room is left without an owner");
    }

    @Test
    void inviteWarnsOfAnUnlistedKeyAndRemoveTakesTheSignedName() {
        Identity listed = newIdentity();
        Identity unlisted = newIdentity();
        node.addUser(listed, "carol", UserRole.MEMBER);
        succeed(admin, "room create names");

        assertThat(succeed(admin, "room invite names " + listed.endpoint()).err())
                .doesNotContain("allowlist");
        assertThat(succeed(admin, "room invite names --name Dave " + unlisted.endpoint())
                        .err())
                .contains("is not on the allowlist", "--profile " + admin.file());
        assertThat(succeed(admin, "room remove names Dave").out()).contains("removed " + unlisted.endpoint());
    }

    @Test
    void firstWriteGoesPastNodesThatAreFrozenOrDown() throws IOException {
        try (ServerSocket frozen = listen()) {
            URI down = closedUrl();
            Profile three = profile("three", admin.identity(), urlOf(frozen), down, node.http());

            succeed(three, "room create past.frozen");
            succeed(three, "send past.frozen Hello");

            assertThat(succeed(three, "status").out()).contains("HTTP " + node.http());
        }
    }

    @Test
    void failureOfAllNodesNamesThem() throws IOException {
        URI one = closedUrl();
        URI two = URI.create(one + "/two");

        CommandRun run = run(profile("gone", admin.identity(), one, two), "room list");

        assertThat(run.exitCode()).isEqualTo(69);
        assertThat(run.err()).contains("none of the nodes " + one + ", " + two);
    }

    @Test
    void urlThatTheProfileDoesNotListDoesNotGetItsTrust() throws IOException {
        Profile other = profile("other", admin.identity(), closedUrl());
        Path pem = Files.writeString(directory.resolve("ca.pem"), ca.out());

        succeed(admin, "room list --url " + node.http() + "/");
        assertThat(run(other, "room list --url " + node.http()).err()).contains("is not trusted");
        succeed(other, "room list --url " + node.http() + " --ca " + pem);
    }

    @Test
    void showPrintsAllButTheSeed() {
        for (String command : List.of("profile show", "profile show --json")) {
            assertThat(succeed(admin, command).out())
                    .contains(admin.identity().endpoint().nkey(), node.http().toString(), "default.state")
                    .contains(ca.err().replace("SHA-256", "").strip())
                    .doesNotContainPattern("SU[A-Z2-7]{56}");
        }
    }

    @Test
    void defaultProfileAppliesOnlyWhereNothingElseIsMeant() throws Exception {
        Path seed = directory.resolve("stranger.seed");
        Identity.create(seed);
        String elsewhere = closedUrl().toString();

        assertThat(process(Map.of("UNIBUS_DATA_DIR", "elsewhere"), "room list")).startsWith("0 ROOM");
        assertThat(process(Map.of(), "profile list"))
                .containsPattern("default +yes +U")
                .doesNotContain(".state");
        assertThat(process(Map.of("UNIBUS_URL", elsewhere), "room list")).startsWith("2 unibus: UNIBUS_URL names");
        assertThat(process(Map.of("UNIBUS_URL", elsewhere, "UNIBUS_IDENTITY", seed.toString()), "room list"))
                .startsWith("69 unibus: cannot connect to " + elsewhere);
        assertThat(process(Map.of(), "room list --identity=")).startsWith("2 unibus: an identity is missing");
        assertThat(process(Map.of("UNIBUS_URL", "no URL"), "user list"))
                .startsWith("78 unibus: there is no store")
                .contains("--profile default");
        assertThat(process(Map.of("UNIBUS_PROFILE", "default"), "user list")).contains("alice");
    }

    @Test
    void variableHoldsTheExportedProfileAndNoScriptInheritsIt() throws IOException, InterruptedException {
        String line = succeed(admin, "profile export").out().strip();
        succeed(admin, "room create deployed --queue");
        Path state = directory.resolve("replica");
        Path script = Files.writeString(directory.resolve("script"), "echo secret=${UNIBUS_PROFILE_SECRET-unset}");

        Process worker = start(
                Map.of(
                        "UNIBUS_PROFILE_SECRET",
                        line,
                        "XDG_CONFIG_HOME",
                        state.toString(),
                        "XDG_STATE_HOME",
                        state.toString()),
                "serve deployed env --jobs --wait-for-node 60s -- sh " + script);
        try {
            assertThat(succeed(admin, "job submit deployed env x --wait --json --timeout " + HangLimit.SECONDS + "s")
                            .out())
                    .contains("secret=unset");
        } finally {
            worker.destroyForcibly().waitFor();
        }
    }

    @Test
    void scriptThatWaitsForItsOwnServiceIsTold() throws IOException, InterruptedException {
        succeed(admin, "room create parents --queue");

        assertThat(process(
                        Map.of("JOB_ID", "1", "CALL_SERVICE", "split"),
                        "job submit parents split x --wait --timeout 1s"))
                .startsWith("75 ")
                .contains("keeps a slot of split");
    }

    /** Runs a command as a process, and returns its exit code and output. */
    private static String process(Map<String, String> variables, String words)
            throws IOException, InterruptedException {
        Process process = start(variables, words);
        try {
            assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            return process.exitValue() + " " + Files.readString(directory.resolve("output"));
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(Map<String, String> variables, String words) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(words.split(" ", -1)));
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("UNIBUS_"));
        builder.environment().put("XDG_CONFIG_HOME", directory.resolve("config").toString());
        builder.environment().put("UNIBUS_DATA_DIR", directory.resolve("none").toString());
        builder.environment().putAll(variables);
        return builder.start();
    }

    private static Identity newIdentity() {
        return Identity.generate(new SecureRandom());
    }

    private static Profile profile(String name, Identity identity, URI... urls) {
        return Profile.create(directory.resolve("config/unibus/" + name), identity, List.of(urls), List.of(authority));
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    private static URI urlOf(ServerSocket socket) {
        return URI.create("https://127.0.0.1:" + socket.getLocalPort());
    }

    private static URI closedUrl() throws IOException {
        return URI.create("https://127.0.0.1:" + ReservedPorts.next());
    }

    private static CommandRun run(Profile profile, String words) {
        return CommandRun.of(words + " --profile " + profile.file());
    }

    private static CommandRun succeed(Profile profile, String words) {
        CommandRun run = run(profile, words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }
}
