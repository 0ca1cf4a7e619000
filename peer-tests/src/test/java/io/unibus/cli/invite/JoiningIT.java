package io.unibus.cli.invite;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.client.internal.token.AuthorityPin;
import io.unibus.client.internal.token.BusAddress;
import io.unibus.client.internal.token.InvitationToken;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.InvitationString;
import io.unibus.client.join.BusJoiner;
import io.unibus.node.TestNode;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.tls.TestAuthority;
import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests {@code unibus invite} and {@code unibus join} against nodes with bus-auth {@code enforce}. */
final class JoiningIT {
    private static final SecureRandom RANDOM = new SecureRandom();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = start("data", Map.of(NodeOption.TLS, "auto"));
        done("join", "alice", asHost("data", "--name alice --admin"));
    }

    private static TestNode start(String data, Map<NodeOption, String> options) {
        Map<NodeOption, String> all = new HashMap<>(options);
        all.put(NodeOption.BUS_AUTH, "enforce");
        return TestNode.start(directory.resolve(data), all);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void theWaitingCommandAdmitsTheJoiner() throws Exception {
        done("room create team.chat", "alice");
        CompletableFuture<String> printed = new CompletableFuture<>();
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                printed.complete(toString());
            }
        };
        StringWriter err = new StringWriter();
        CommandLine invite = new CommandLine(new InviteCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err));
        FutureTask<Integer> waiting = new FutureTask<>(
                () -> invite.execute("team.chat", "--name", "bob", "--profile", profile("alice"), "--expires", "60s"));
        new Thread(waiting).start();
        String string = printed.get(HangLimit.SECONDS, TimeUnit.SECONDS);

        CommandRun withTheInvitersProfile = run("join", "alice", string);
        assertThat(withTheInvitersProfile.exitCode()).isEqualTo(1);
        assertThat(withTheInvitersProfile.err()).contains("invitation-own", "--profile NAME");
        assertThat(done("join", "bob", string).out()).contains(" as bob, U", "member of team.chat");
        done("send team.chat Hello", "bob");

        assertThat(waiting.get(HangLimit.SECONDS, TimeUnit.SECONDS)).isZero();
        assertThat(out.toString()).matches("unibus1[0-9a-z]+\\R");
        assertThat(err.toString()).contains("bob has joined team.chat as " + endpoint("bob"));
        assertThat(done("room verify team.chat", "alice").out()).contains("bob");
        assertThat(done("join", "bob", string).out()).contains("used the profile", endpoint("bob"));
        assertRefused("invitation-used", "thief", string);
        assertThat(Files.readString(directory.resolve("data/audit.log"))).doesNotContain(string.substring(14, 30));
    }

    @Test
    void theCreatorOfARoomHasTheNameWithWhichTheyJoined() {
        done("room create named.queue --queue --history-bytes 1M", "alice");
        done("room create named.other --name Boss", "alice");
        try (UnibusClient alice = UnibusClient.connect(profile("alice"))) {
            assertThat(done("room verify " + alice.createRoom().id(), "alice").out())
                    .contains("alice");
        }

        assertThat(done("room verify named.queue", "alice").out()).contains("alice");
        assertThat(done("room verify named.other", "alice").out())
                .contains("Boss")
                .doesNotContain("alice");
    }

    @Test
    void aProfileThatHasOutlivedItsBusIsNamed() {
        Profile alice = Profile.load(Path.of(profile("alice")));
        Profile.create(Path.of(profile("old-trust")), alice.identity(), alice.urls(), List.of());
        Profile.create(Path.of(profile("old-user")), Identity.generate(RANDOM), alice.urls(), alice.authorities());

        for (String old : List.of("old-trust", "old-user")) {
            for (String command : List.of("invite --name alice --admin", "send team.chat Hello")) {
                assertThat(run(command, old).err()).contains("used the profile " + profile(old), "set up anew");
            }
        }
    }

    @Test
    void aLaterCommandAdmitsAndASecondStringAddsARoom() {
        done("room create later.one", "alice");
        done("room create later.two --unencrypted", "alice");
        CommandRun early = run("join --wait 1s", "carol", string("invite later.one --name carol", "alice"));
        assertThat(early.exitCode()).as(early.err()).isEqualTo(75);
        assertThat(early.err()).contains("ask them to run `unibus room list`");
        assertThat(run("send later.one Hello", "carol").err()).contains("not been admitted");

        assertThat(done("room list", "alice").err()).contains("admitted " + endpoint("carol"));
        done("send later.one Hello", "carol");

        CommandRun second = done("invite later.two --name carol --no-wait", "alice");
        assertThat(second.err()).contains("only for those who are users");
        assertRefused("invitation-for-users", "stranger", second.out());
        try (UnibusClient running = UnibusClient.connect(profile("alice"))) {
            assertThat(done("join", "carol", second.out()).out()).contains("member of later.two");
            assertThat(running.controlPlane().members(running.room("later.two").id()))
                    .hasSize(2);
        }
    }

    @Test
    void aUserPassesOnTheAddressOfItsProfile() {
        done("join", "dave", string("invite --name dave", "alice"));
        done("join", "erin", string("invite --name erin", "alice"));
        done("room create daves.room", "dave");
        try (UnibusClient dave = UnibusClient.connect(profile("dave"))) {
            InvitationString string = dave.invitationStrings()
                    .create(InvitationRequest.named("Erin E.")
                            .toRoom(dave.room("daves.room").id()))
                    .string();

            assertThat(InvitationToken.parse(string.reveal()).address())
                    .isEqualTo(InvitationToken.parse(asHost("data", "--name nobody"))
                            .address());
            assertThat(BusJoiner.join(string, Path.of(profile("erin")), HangLimit.DURATION)
                            .isAdmitted())
                    .isTrue();
        }
    }

    @Test
    void endedStringsSayWhyAndLeaveNothing() {
        done("room create ended", "alice");
        String revoked = string("invite ended --name frank", "alice");
        String id = InvitationString.parse(revoked).id().value().substring(0, 12);
        done("invite revoke " + id, "alice");
        assertRefused("invitation-revoked", "frank", revoked);
        assertThat(done("invite list", "alice").out()).containsPattern(id + " +frank .* revoked");

        String ofHost = asHost("data", "--name frank");
        String data = " --data-dir " + directory.resolve("data");
        assertThat(CommandRun.of("invite revoke " + ofHost + data).exitCode()).isZero();
        assertThat(CommandRun.of("invite list" + data).out()).containsPattern("frank +member +- .* revoked");
        assertThat(CommandRun.of("invite list --state open" + data).err()).contains("filters nothing");
        assertRefused("invitation-revoked", "frank", ofHost);

        BusAddress address = InvitationToken.parse(ofHost).address();
        assertRefused(
                "invitation-expired",
                "frank",
                InvitationToken.generate(address, Optional.empty(), Instant.now())
                        .text());
        assertRefused("truncated", "frank", ofHost.substring(0, 80));
        assertThat(CommandRun.of(ofHost).err()).doesNotContain(ofHost.substring(14, 30));
        assertThat(run("send", "alice", ofHost, "Hello").err()).doesNotContain(ofHost.substring(14, 30));
    }

    @Test
    void aUserJoinsAgainAfterTheStringHasEndedButARevokedOneDoesNot() {
        String string = asHost("data", "--name bot");
        String data = " --data-dir " + directory.resolve("data");
        BusAddress address = InvitationToken.parse(string).address();
        String forgotten = InvitationToken.generate(
                        address, Optional.empty(), Instant.now().minus(Duration.ofDays(8)))
                .text();
        done("join", "bot", string);
        assertThat(run("join", "alice", string).err()).contains("invitation-used");
        assertThat(run("join", "bot", stringOf(address)).err()).contains("invitation-unknown");
        assertThat(CommandRun.of("invite revoke " + string + data).exitCode()).isZero();

        assertThat(done("join", "bot", string).out()).contains(" as bot, ");
        assertThat(done("join", "bot", forgotten).out()).contains(" as bot, ");

        Profile admin = Profile.load(Path.of(profile("alice")));
        ControlPlaneClient.of(node.http(), admin.identity(), admin.trust()).revokeUser(Endpoint.parse(endpoint("bot")));
        assertThat(run("join", "bot", forgotten).exitCode()).isEqualTo(1);
    }

    @Test
    void theHighestGivenAuthorityIsPinnedAndAnyOfTheChainNamesTheSameBus() throws IOException {
        TestAuthority root = new TestAuthority();
        TestAuthority intermediate = new TestAuthority(root);
        TestAuthority.Issued leaf = intermediate.issue("127.0.0.1");
        String bundle = intermediate.certificatePem() + root.certificatePem();
        Path chain = directory.resolve("fullchain.pem");
        Path key = directory.resolve("leaf.key");
        leaf.writeTo(chain, key);
        String url;
        try (TestNode server = start(
                "chained",
                Map.of(
                        NodeOption.TLS,
                        "files",
                        NodeOption.TLS_CERT,
                        chain.toString(),
                        NodeOption.TLS_KEY,
                        key.toString()))) {
            url = server.http().toString();
            assertPins(root, bundle, url);
            assertPins(root, new TestAuthority().certificatePem() + root.certificatePem() + leaf.certificatePem(), url);
            assertPins(intermediate, leaf.certificatePem(), url);

            done("join", "low", pinning(intermediate, "low"));
            done("join", "low", pinning(root, "again"));
            done("join", "high", pinning(root, "high"));
            done("join", "high", pinning(intermediate, "anew"));
        }
        assertPins(root, bundle, url); // without an answer from the server
    }

    private static String pinning(TestAuthority authority, String name) throws IOException {
        Path file = Files.writeString(directory.resolve("given.pem"), authority.certificatePem());
        return asHost("chained", "--name " + name + " --public-ca " + file);
    }

    private static void assertPins(TestAuthority expected, String given, String url) throws IOException {
        Path file = Files.writeString(directory.resolve("given.pem"), given);
        String string = asHost("data", "--name pinned --public-url " + url + " --public-ca " + file);
        AuthorityPin pin = InvitationToken.parse(string).address().pin().orElseThrow();
        assertThat(AuthorityFile.certificates(Files.writeString(file, expected.certificatePem())))
                .singleElement()
                .matches(pin::matches);
    }

    @Test
    void anIdentityThatMayHaveUsedTheStringIsUsedAgain() {
        InvitationToken token = InvitationToken.parse(asHost("data", "--name gina"));
        Identity pending = Identity.create(Path.of(profile("gina") + ".joining"));
        ControlPlaneClient.of(
                        node.http(),
                        pending,
                        Profile.load(Path.of(profile("alice"))).trust())
                .redeemInvitation(token.id(), token.proofFor(pending.endpoint()));

        done("join", "gina", token.text());

        assertThat(endpoint("gina")).isEqualTo(pending.endpoint().nkey());
        assertThat(Path.of(profile("gina") + ".joining")).doesNotExist();
    }

    @Test
    void onlyThePinnedAuthorityIsTrustedAndOnlyForItsNames() throws IOException {
        TestAuthority authority = new TestAuthority();
        Path ca = Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
        TestAuthority.Issued issued = authority.issue("127.0.0.1");
        String withoutAuthority = issued.certificatePem().replace(authority.certificatePem(), "");
        new TestAuthority.Issued(withoutAuthority, issued.keys())
                .writeTo(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        try (TestNode other = start(
                "other",
                Map.of(
                        NodeOption.TLS, "files",
                        NodeOption.TLS_CERT, directory.resolve("cert.pem").toString(),
                        NodeOption.TLS_KEY, directory.resolve("key.pem").toString()))) {
            assertThat(CommandRun.of("invite --name hal --data-dir " + directory.resolve("other"))
                            .err())
                    .contains("--public-ca");
            String port = ":" + other.http().getPort();
            assertRefused(
                    "not trusted",
                    "hal",
                    asHost("other", "--name hal --public-url https://localhost" + port + " --public-ca " + ca));
            BusAddress impostor = new BusAddress(
                    List.of(other.http()),
                    InvitationToken.parse(asHost("data", "--name hal"))
                            .address()
                            .pin());
            assertRefused("not of the authority", "hal", stringOf(impostor));

            String string = asHost("other", "--name hal --admin --public-ca " + ca);
            byte[] before = Files.readAllBytes(Path.of(profile("alice")));
            assertThat(run("join", "alice", string).err()).contains("invitation-of-other-bus", "--profile NAME");
            assertThat(Path.of(profile("alice"))).hasBinaryContent(before);

            done("join", "hal", string);
            done("room create hals.room", "hal");
            assertThat(run("join", "alice", string("invite hals.room --name alice", "hal"))
                            .err())
                    .contains("invitation-of-other-bus");
            done("join", "ida", string("invite --name ida", "hal"));
        }
    }

    @Test
    void aUserJoinsAgainAfterANewClusterKeyOnceTheProfileTrustsIt() throws IOException {
        Path data = directory.resolve("rekeyed");
        String old;
        URI url;
        // No other test uses this address, so the port stays free between the two starts.
        try (TestNode before = start("rekeyed", Map.of(NodeOption.TLS, "auto", NodeOption.HTTP, "127.82.0.1:0"))) {
            url = before.http();
            old = asHost("rekeyed", "--name kim");
            done("join", "kim", old);
        }
        Files.delete(data.resolve("cluster.key"));
        ClusterKey.loadOrCreate(data.resolve("cluster.key"), RANDOM);
        try (TestNode after = start("rekeyed", Map.of(NodeOption.TLS, "auto", NodeOption.HTTP, url.getAuthority()))) {
            String fresh = asHost("rekeyed", "--name kai");
            for (String string : List.of(old, fresh)) {
                assertThat(run("join", "kim", string).err())
                        .contains("new cluster key, append the output of `unibus ca`");
            }
            Path file = Path.of(profile("kim"));
            Files.writeString(file, CommandRun.of("ca --data-dir " + data).out(), StandardOpenOption.APPEND);
            done("join", "kim", fresh);
            Profile profile = Profile.load(file);
            profile.update(profile.urls(), profile.authorities().subList(1, 2));

            assertThat(done("join", "kim", old).out()).contains(" as kim, ");

            BusAddress address = InvitationToken.parse(old).address();
            String forgotten = InvitationToken.generate(
                            address, Optional.empty(), Instant.now().minus(Duration.ofDays(8)))
                    .text();
            assertThat(done("join", "kim", forgotten).out()).contains(" as kim, ");
            assertThat(run("join", "kim", stringOf(address)).err()).contains("invitation-of-other-bus");
            BusAddress elsewhere = new BusAddress(
                    List.of(URI.create("https://localhost:" + after.http().getPort())), address.pin());
            assertThat(run("join", "kim", stringOf(elsewhere)).err())
                    .contains("invitation-of-other-bus", "leave out the join");
        }
    }

    private static String stringOf(BusAddress address) {
        return InvitationToken.generate(address, Optional.empty(), Instant.now().plusSeconds(600))
                .text();
    }

    private static void assertRefused(String reason, String who, String string) {
        CommandRun refused = run("join", who, string);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains(reason).doesNotContain(string.substring(14, 30), "Exception", "--ca");
        assertThat(directory).isDirectoryNotContaining("glob:**/" + who + "*");
    }

    private static String asHost(String data, String options) {
        CommandRun invited = CommandRun.of("invite " + options + " --data-dir " + directory.resolve(data));
        assertThat(invited.exitCode()).as(invited.err()).isZero();
        return invited.out().strip();
    }

    private static String string(String invite, String who) {
        return done(invite + " --no-wait", who).out().strip();
    }

    private static CommandRun done(String words, String who, String... more) {
        CommandRun result = run(words, who, more);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    private static CommandRun run(String words, String who, String... more) {
        List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
        all.addAll(List.of(more));
        all.add("--profile=" + profile(who));
        return CommandRun.of(all);
    }

    private static String profile(String who) {
        return directory.resolve(who).toString();
    }

    private static String endpoint(String who) {
        return Profile.load(Path.of(profile(who))).identity().endpoint().nkey();
    }
}
