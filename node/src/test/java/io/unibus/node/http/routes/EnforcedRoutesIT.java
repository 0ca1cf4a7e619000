package io.unibus.node.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.client.Identity;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.UserLimits;
import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.InvitationKey;
import io.unibus.node.http.HttpServer;
import io.unibus.node.http.SentRequest;
import io.unibus.node.http.ServerParts;
import io.unibus.node.http.exchange.Route;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.store.MemoryStore;
import io.unibus.store.Outcome;
import io.unibus.store.invitation.InvitationRegistry;
import io.unibus.streams.history.TestHistories;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the answers of every route, with bus-auth {@code enforce}, to each kind of caller with a golden file. The
 * requests use the name of a proxy, since requests from the host itself have more permissions.
 */
final class EnforcedRoutesIT {
    private static final String NAME = "bus.example";

    private final MemoryStore store = new MemoryStore();
    private final Identity admin = Identity.generate(new SecureRandom());
    private final Identity member = Identity.generate(new SecureRandom());
    private final Identity outsider = Identity.generate(new SecureRandom());
    private final Identity revoked = Identity.generate(new SecureRandom());
    private final Identity stranger = Identity.generate(new SecureRandom());

    @TempDir
    private Path dataDir;

    private ControlPlane setup;
    private ServerParts parts;
    private HttpServer server;
    private HttpServer other;
    private int number;
    /** The owner of the room of the present request. */
    private Identity owner = member;

    @BeforeEach
    void start() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Map.of("member", member, "outsider", outsider, "revoked", revoked)
                .forEach((name, identity) -> add(identity, name));
        store.addUser(User.active(admin.endpoint(), new Handle("admin"), UserRole.ADMIN, now));
        store.revokeUser(revoked.endpoint(), now);
        setup = new ControlPlane(
                store,
                Clock.systemUTC(),
                System::nanoTime,
                new SecureRandom(),
                HangLimit.DURATION,
                BusAuth.OFF,
                new DenialCounter(Clock.systemUTC()),
                AuditLog.ofNode(dataDir, "setup", Clock.systemUTC()),
                (changed, endpoints) -> {},
                TestHistories.of(store),
                UserLimits.NONE,
                () -> RecordGate.standalone(RecordKind.KNOWN));
        parts = partsIn("one", NAME);
        parts.bus.start();
        server = serve(parts);
        other = serve(partsIn("two", "two.example"));
    }

    private void add(Identity identity, String handle) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        store.addUser(User.active(identity.endpoint(), new Handle(handle), UserRole.MEMBER, now));
    }

    private ServerParts partsIn(String directory, String name) {
        return new ServerParts(
                store, directory(directory), new HostPort("127.0.0.1", 0), List.of(name), BusAuth.ENFORCE);
    }

    private static HttpServer serve(ServerParts parts) {
        HttpServer made = parts.server(HttpLimits.DEFAULT);
        made.start();
        return made;
    }

    private Path directory(String name) {
        Path directory = dataDir.resolve(name);
        assertThat(directory.toFile().mkdirs()).isTrue();
        return directory;
    }

    @AfterEach
    void stop() {
        server.close();
        other.close();
        parts.bus.close();
    }

    @Test
    void answersMatchTheGoldenFile() throws IOException {
        List<String> table = new ArrayList<>();
        List<Route> guarded = parts.routes.table().stream()
                .filter(route -> route.access() != Route.Access.ANYONE)
                .toList();
        for (Route route : guarded) {
            for (Map.Entry<String, Way> way : ways().entrySet()) {
                SentRequest request = requestOf(route);
                table.add(String.format(
                        "%-40s %-27s %s",
                        route.method() + " " + route.template(),
                        way.getKey(),
                        way.getValue().answerTo(request)));
            }
        }
        assertThat(String.join("\n", table) + "\n").isEqualTo(golden());
    }

    private static String golden() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(EnforcedRoutesIT.class.getResourceAsStream("enforced-routes.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private interface Way {
        String answerTo(SentRequest request) throws IOException;
    }

    private Map<String, Way> ways() {
        Map<String, Way> ways = new LinkedHashMap<>();
        ways.put("admin", request -> request.signedBy(admin).answer());
        ways.put("owner", request -> request.signedBy(owner).answer());
        ways.put("member", request -> request.signedBy(member).answer());
        ways.put("not a member", request -> request.signedBy(outsider).answer());
        ways.put("revoked", request -> request.signedBy(revoked).answer());
        ways.put("unknown", request -> request.signedBy(stranger).answer());
        ways.put("named, without a signature", request -> request.naming(owner).answer());
        ways.put(
                "signed with another key",
                request -> request.signedBy(stranger, owner.endpoint(), Instant.now(), nonce())
                        .answer());
        ways.put("body altered or added", request -> {
            request.signedBy(owner);
            request.body += " ";
            return request.answer();
        });
        ways.put("path altered", request -> {
            String path = request.target;
            request.target += "x";
            request.signedBy(owner);
            request.target = path;
            return request.answer();
        });
        ways.put("query added", request -> {
            request.signedBy(owner);
            request.target += "?epoch=1";
            return request.answer();
        });
        ways.put("signed for another host", request -> {
            request.host = "other.example";
            request.signedBy(owner);
            request.host = NAME;
            return request.answer();
        });
        ways.put("sent again", request -> {
            request.signedBy(owner).answer(); // stays below the limit for failures
            return request.answer();
        });
        ways.put("sent again to another node", request -> {
            request.signedBy(outsider).answer();
            request.server = other.url();
            return request.answer();
        });
        ways.put(
                "created a minute ago",
                request -> request.signedBy(
                                owner, owner.endpoint(), Instant.now().minusSeconds(60), nonce())
                        .answer());
        ways.put(
                "created in a minute",
                request -> request.signedBy(
                                owner, owner.endpoint(), Instant.now().plusSeconds(60), nonce())
                        .answer());
        ways.put("two labels", request -> {
            request.signedBy(owner);
            String input = request.fields.stream()
                    .filter(field -> field.startsWith("Signature-Input"))
                    .findFirst()
                    .orElseThrow();
            request.altered(input, input + ", " + input.replace("Signature-Input: unibus", "more"));
            return request.answer();
        });
        ways.put(
                "a component less",
                request -> request.signedBy(owner).altered(" \"@query\"", "").answer());
        ways.put(
                "a component more",
                request -> request.signedBy(owner)
                        .altered("\"@query\"", "\"@query\" \"host\"")
                        .answer());
        return ways;
    }

    private static String nonce() {
        return UUID.randomUUID().toString();
    }

    /** Returns a request that succeeds for every permitted caller, with a room and users of its own. */
    private SentRequest requestOf(Route route) {
        number++;
        owner = Identity.generate(new SecureRandom());
        add(owner, "o" + number);
        String room = "r" + number;
        createRoom(room);
        Endpoint guest = Identity.generate(new SecureRandom()).endpoint();
        Identity user = Identity.generate(new SecureRandom());
        add(user, "u" + number);
        InvitationKey key = new InvitationKey();
        Optional<RoomId> invitedTo = Optional.of(new RoomId(room));
        Instant expiry = Instant.now().plusSeconds(600);
        new InvitationRegistry(store, Clock.systemUTC())
                .register(
                        new InvitationTerms(key.id(), invitedTo, Optional.empty(), UserRole.MEMBER, 1, expiry),
                        Optional.of(owner.endpoint()));
        String endpoint = switch (route.template()) {
            case "/rooms/{room}/members/{endpoint}" -> member.endpoint().nkey();
            case "/users/{endpoint}", "/users/{endpoint}/rename", "/users/{endpoint}/revoke" ->
                user.endpoint().nkey();
            default -> owner.endpoint().nkey();
        };
        String body = switch (route.method() + " " + route.template()) {
            case "POST /rooms" -> "{\"policy\":{\"encrypted\":false}}";
            case "POST /rooms/{room}/members" -> "{\"endpoint\":\"" + guest + "\",\"epoch\":1}";
            case "POST /rooms/{room}/rekey" -> "{\"epoch\":2,\"keys\":{}}";
            case "POST /users/{endpoint}/rename" -> "{\"handle\":\"n" + number + "\"}";
            case "PUT /rooms/{room}/files/{id}" -> "{\"size\":2,\"chunks\":1,\"keep_ms\":60000}";
            case "PUT /rooms/{room}/files/{id}/chunks/{chunk}" -> "{}";
            case "POST /rooms/{room}/files/{id}/complete" -> "{\"descriptor\":\"AA==\"}";
            case "POST /rooms/{room}/files/{id}/attach" -> "{\"position\":1}";
            case "POST /users" -> "{\"endpoint\":\"" + guest + "\",\"handle\":\"g" + number + "\"}";
            case "POST /invitations" ->
                "{\"id\":\"" + new InvitationKey().id() + "\",\"room_id\":\"" + room + "\",\"expires_at\":\"" + expiry
                        + "\"}";
            case "POST /invitations/{invitation}/redeem" ->
                "{\"signature\":\"" + key.proof(invitedTo, owner.endpoint()).signature() + "\"}";
            default -> "";
        };
        SentRequest request = SentRequest.to(
                server.url(),
                route.method(),
                route.template()
                        .replace("{room}", room)
                        .replace("{endpoint}", endpoint)
                        .replace("{invitation}", key.id().value())
                        .replace("{checkpoint}", "1-" + "5a".repeat(32) + "-" + endpoint)
                        .replace("{id}", "5a".repeat(16))
                        .replace("{chunk}", "0")
                        .replace("{file}", "main.js")
                        .replace("{node}", "n3"),
                body);
        request.host = NAME;
        return request;
    }

    private void createRoom(String room) {
        AdmittedCaller caller =
                ((Outcome.Done<AdmittedCaller>) setup.admit(owner.endpoint(), AdmittedCaller.Proof.NONE, "")).value();
        assertThat(setup.createRoom(
                        caller,
                        CreateRoomRequest.fromJson(JsonObject.parse(("{\"room_id\":\"" + room
                                        + "\",\"policy\":{\"encrypted\":false,\"history\":{\"max_age\":\"1h\",\"max_bytes\":1048576}}}")
                                .getBytes(StandardCharsets.UTF_8)))))
                .isInstanceOf(Outcome.Done.class);
        assertThat(setup.invite(
                        caller,
                        new RoomId(room),
                        InviteRequest.fromJson(
                                JsonObject.parse(("{\"endpoint\":\"" + member.endpoint() + "\",\"epoch\":1}")
                                        .getBytes(StandardCharsets.UTF_8)))))
                .isInstanceOf(Outcome.Done.class);
    }
}
