package io.unibus.node.http;

import static io.unibus.node.http.Peers.ADMIN;
import static io.unibus.node.http.Peers.ALICE;
import static io.unibus.node.http.Peers.BOB;
import static io.unibus.node.http.Peers.CAROL;
import static io.unibus.node.http.Peers.REVOKED;
import static io.unibus.node.http.Peers.identityOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.Node;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.control.SignedRoom;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Route;
import io.unibus.node.http.exchange.RouteMatcher;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.store.Store;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a complete node, with its store on disk and its nats-server, over HTTP. Every answer is validated against the
 * description of the API. Each test has rooms of its own.
 */
class NodeIT {
    private static final OpenApi DESCRIPTION = OpenApi.load();
    private static final RouteMatcher TEMPLATES = new RouteMatcher(DESCRIPTION.operations().stream()
            .map(operation -> operation.split(" ", 2))
            .map(parts -> new Route(parts[0], parts[1], Route.Access.ANYONE, request -> HttpAnswer.noContent()))
            .toList());
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final MemberRole MEMBER = MemberRole.MEMBER;
    private static final SealedKey KEY = SealedKey.parse("c2VhbGVk");
    private static final SealedKey OTHER_KEY = SealedKey.parse("b3RoZXI");

    private static @Nullable Node node;
    private static String url = "";

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        Node starting = new Node(NodeConfigLoader.load(OptionValues.resolve(
                Map.of(
                        NodeOption.DATA_DIR, dataDir.toString(),
                        NodeOption.NAME, "node-1",
                        NodeOption.BUS_AUTH, "off",
                        NodeOption.HTTP, "127.0.0.1:0",
                        NodeOption.NATS, "127.0.0.1:0",
                        NodeOption.OP_TIMEOUT, TestNode.OP_TIMEOUT.toSeconds() + "s"),
                Map.of())));
        node = starting;
        url = starting.start().replaceFirst(".* http=(\\S+) .*", "$1");
        try (Store store = NodeStore.open(dataDir, HangLimit.DURATION)) {
            Peers.addTo(store);
        }
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.stop();
        }
    }

    @Test
    void roomIsEncryptedByDefault() {
        SignedRoom signed = new SignedRoom(identityOf(ALICE), KEY);
        String body = text(signed.creation()::writeFields).replace("\"policy\":{\"encrypted\":true},", "");
        assertThat(body).doesNotContain("policy");
        Reply room = as(ALICE).post("/rooms", body).expect(201);
        assertThat(room.json().object("policy").orElseThrow().requiredBoolean("encrypted"))
                .isTrue();
        assertThat(room.json().requiredString("subject")).isEqualTo("room." + signed.id());
        assertThat(room.json().requiredString("owner")).isEqualTo(ALICE.nkey());
        assertThat(room.json().requiredLong("epoch")).isEqualTo(1);
        as(ALICE).post("/rooms", "{\"policy\":{\"encrypted\":false}}").expect(201);
        as(ALICE).get("/rooms/" + signed.id()).expect(200);
    }

    @Test
    void newRoomHasAKeyForItsCreatorOnly() {
        Reply none = as(ALICE).post("/rooms", "{\"room_id\":\"cover\"}").expect(422, "keys-do-not-cover-members");
        assertThat(none.json().strings("missing")).containsExactly(ALICE.nkey());
        assertThat(none.json().strings("extra")).isEmpty();
        Reply other = as(ALICE)
                .post("/rooms", "{\"room_id\":\"cover\",\"keys\":" + keys(ALICE, BOB) + "}")
                .expect(422, "keys-do-not-cover-members");
        assertThat(other.json().strings("extra")).containsExactly(BOB.nkey());
        as(ALICE)
                .post("/rooms", "{\"policy\":{\"encrypted\":false},\"keys\":" + keys(ALICE) + "}")
                .expect(422, "keys-do-not-cover-members");
        as(ALICE).get("/rooms/cover").expect(404, "room-not-found");
    }

    @Test
    void roomIdsAndSubjectsAreUnique() {
        SignedRoom taken = create(ALICE);
        as(ALICE).post("/rooms", text(taken.creation()::writeFields)).expect(409, "room-exists");
        as(BOB).post(
                        "/rooms",
                        "{\"room_id\":\"" + taken.id() + "\",\"subject\":\"other\",\"policy\":{\"encrypted\":false}}")
                .expect(409, "room-exists");
        as(BOB).post("/rooms", "{\"subject\":\"room." + taken.id() + "\",\"policy\":{\"encrypted\":false}}")
                .expect(409, "subject-taken");
    }

    @Test
    void roomLifecycle() {
        SignedRoom room = create(ALICE);
        String path = "/rooms/" + room.id();
        invite(room, ALICE, BOB).expect(201);
        String again = "{\"endpoint\":\"" + BOB + "\",\"epoch\":1,\"sealed_key\":\"AA\"}";
        as(ALICE).post(path + "/members", again).expect(409, "member-exists");
        as(BOB).post(path + "/members", again).expect(403, "owner-only");
        InviteRequest overtaken = room.invitation(identityOf(ALICE), CAROL, MemberRole.OWNER, KEY);
        as(ALICE)
                .post(path + "/members", text(room.invitation(identityOf(ALICE), REVOKED, MEMBER, KEY)::writeFields))
                .expect(409, "user-revoked");
        as(ALICE)
                .post(path + "/members", again.replace(BOB.nkey(), CAROL.nkey()))
                .expect(422, "link-does-not-match");
        invite(room, ALICE, CAROL).expect(201);
        as(ALICE).post(path + "/members", text(overtaken::writeFields)).expect(409, "member-exists");

        assertThat(as(BOB).get("/members/" + BOB + "/rooms").expect(200).array())
                .anySatisfy(listed -> {
                    assertThat(listed.requiredString("room_id"))
                            .isEqualTo(room.id().value());
                    assertThat(listed.requiredString("role")).isEqualTo("member");
                });
        assertThat(as(BOB).get(path + "/members").expect(200).array()).hasSize(3);
        assertThat(as(BOB).get(path + "/links?from=2").expect(200).json().strings("links"))
                .hasSize(2);
        as(BOB).get(path + "/links?from=0").expect(400, "malformed-from");

        as(ALICE)
                .post(path + "/rekey", "{\"epoch\":2,\"keys\":" + keys(ALICE, BOB) + "}")
                .expect(422, "keys-do-not-cover-members");
        RekeyRequest rekey = room.rekey(identityOf(ALICE), Map.of(ALICE, OTHER_KEY, BOB, OTHER_KEY), List.of(CAROL));
        Reply rekeyed =
                as(ALICE).post(path + "/rekey", text(rekey::writeFields)).expect(200);
        room.taken();
        assertThat(rekeyed.json().requiredLong("epoch")).isEqualTo(2);
        assertThat(rekeyed.json().requiredBoolean("rekey_required")).isFalse();
        as(CAROL).get(path).expect(404, "room-not-found");

        assertThat(sealedKey(path + "/keys/" + BOB + "?epoch=1", BOB)).isEqualTo(KEY.base64url());
        assertThat(sealedKey(path + "/keys/" + BOB + "?epoch=2", BOB)).isEqualTo(OTHER_KEY.base64url());
        assertThat(sealedKey(path + "/keys/" + BOB, BOB)).isEqualTo(OTHER_KEY.base64url());
        as(BOB).get(path + "/keys/" + BOB + "?epoch=3").expect(404, "key-not-found");
        as(ALICE).get(path + "/keys/" + BOB).expect(404, "key-not-found");

        as(ALICE).delete(path + "/members/" + CAROL).expect(404, "member-not-found");
        as(ALICE).delete(path + "/members/" + ALICE).expect(409, "last-owner");
        as(BOB).delete(path + "/members/" + BOB).expect(422, "link-does-not-match");
        RemoveMemberRequest leaving = room.removal(identityOf(BOB), BOB);
        send(BOB.nkey(), "DELETE", path + "/members/" + BOB, text(leaving::writeFields))
                .expect(204);
        room.taken();
        assertThat(as(ALICE).get(path).expect(200).json().requiredBoolean("rekey_required"))
                .isTrue();
        as(ALICE)
                .post(
                        path + "/members",
                        again.replace("\"epoch\":1", "\"epoch\":2").replace(BOB.nkey(), CAROL.nkey()))
                .expect(409, "rekey-required");
        as(ALICE)
                .post(path + "/rekey", "{\"epoch\":4,\"keys\":" + keys(ALICE) + "}")
                .expect(409, "epoch-conflict");
        RekeyRequest clearing = room.rekey(identityOf(ALICE), Map.of(ALICE, KEY), List.of());
        Reply cleared =
                as(ALICE).post(path + "/rekey", text(clearing::writeFields)).expect(200);
        assertThat(cleared.json().requiredBoolean("rekey_required")).isFalse();
        Reply conflict = as(ALICE)
                .post(path + "/members", again.replace(BOB.nkey(), CAROL.nkey()))
                .expect(409, "epoch-conflict");
        assertThat(conflict.json().requiredLong("current_epoch")).isEqualTo(3);
        RekeyRequest behind = room.rekey(identityOf(ALICE), Map.of(ALICE, KEY), List.of());
        String forged = text(behind::writeFields).replace("\"epoch\":3", "\"epoch\":4");
        Reply chain = as(ALICE).post(path + "/rekey", forged).expect(409, "chain-conflict");
        assertThat(chain.json().object("head").orElseThrow().requiredLong("number"))
                .isEqualTo(6);
        as(ALICE)
                .post(path + "/rekey", "{\"epoch\":4,\"remove\":[\"" + ALICE + "\"]}")
                .expect(409, "last-owner");
        as(ALICE)
                .post(path + "/rekey", "{\"epoch\":4,\"remove\":[\"" + CAROL + "\"]}")
                .expect(404, "member-not-found");
    }

    @Test
    void deletedRoomIsGoneForAll() {
        SignedRoom room = new SignedRoom(identityOf(ALICE), new Subject("deleted.subject"), KEY);
        String creation = text(room.creation()::writeFields);
        as(ALICE).post("/rooms", creation).expect(201);
        String path = "/rooms/" + room.id();
        invite(room, ALICE, BOB).expect(201);
        as(BOB).delete(path).expect(403, "owner-only");
        as(CAROL).delete(path).expect(404, "room-not-found");
        as(ALICE).delete(path).expect(204);
        for (Endpoint caller : List.of(ALICE, BOB)) {
            as(caller).get(path).expect(404, "room-deleted");
            as(caller).get(path + "/members").expect(404, "room-deleted");
            as(caller).get(path + "/keys/" + caller).expect(404, "room-deleted");
            as(caller).get(path + "/links").expect(404, "room-deleted");
            as(caller).delete(path).expect(404, "room-deleted");
            assertThat(as(caller)
                            .get("/members/" + caller + "/rooms")
                            .expect(200)
                            .array())
                    .noneMatch(listed ->
                            listed.requiredString("room_id").equals(room.id().value()));
        }
        as(ALICE).post("/rooms", creation).expect(409, "room-exists");
        as(BOB).post("/rooms", "{\"subject\":\"deleted.subject\",\"policy\":{\"encrypted\":false}}")
                .expect(201);
    }

    @Test
    void unencryptedRoomHasNoKeys() {
        as(ALICE)
                .post("/rooms", "{\"room_id\":\"plain\",\"policy\":{\"encrypted\":false}}")
                .expect(201);
        as(ALICE)
                .post("/rooms/plain/rekey", "{\"epoch\":2,\"keys\":" + keys(ALICE) + "}")
                .expect(409, "room-not-encrypted");
        as(ALICE).get("/rooms/plain/keys/" + ALICE).expect(404, "key-not-found");
        as(ALICE)
                .post("/rooms/plain/members", "{\"endpoint\":\"" + BOB + "\",\"epoch\":1}")
                .expect(201);
        as(ALICE).delete("/rooms/plain/members/" + BOB).expect(204);
        assertThat(as(ALICE).get("/rooms/plain").json().requiredBoolean("rekey_required"))
                .isFalse();
    }

    @Test
    void endpointInLowerCaseIsTheSameEndpoint() {
        SignedRoom room = create(ALICE);
        String path = "/rooms/" + room.id();
        String invitation = text(room.invitation(identityOf(ALICE), BOB, MEMBER, KEY)::writeFields);
        Reply invited = as(ALICE)
                .post(path + "/members", invitation.replace(BOB.nkey(), lower(BOB)))
                .expect(201);
        assertThat(invited.json().requiredString("endpoint")).isEqualTo(BOB.nkey());
        send(lower(BOB), "GET", path + "/keys/" + lower(BOB), "").expect(200);
        send(lower(BOB), "GET", "/members/" + BOB + "/rooms", "").expect(200);
        send(lower(REVOKED), "GET", path, "").expect(403, "user-revoked");
        as(ALICE)
                .post(
                        path + "/rekey",
                        "{\"epoch\":2,\"keys\":{\"" + ALICE + "\":\"AA\",\"" + lower(ALICE) + "\":\"AA\"}}")
                .expect(400, "malformed-json");
    }

    @Test
    void hiddenObjectsAnswerLikeMissingOnes() {
        for (String path : List.of("/rooms/" + create(ALICE).id(), "/rooms/missing")) {
            as(BOB).get(path).expect(404, "room-not-found");
            as(BOB).get(path + "/members").expect(404, "room-not-found");
            as(BOB).get(path + "/keys/" + BOB).expect(404, "room-not-found");
            as(BOB).get(path + "/links").expect(404, "room-not-found");
            as(BOB).delete(path + "/members/" + ALICE).expect(404, "room-not-found");
            as(BOB).post(path + "/rekey", "{\"epoch\":2}").expect(404, "room-not-found");
            as(BOB).post(path + "/members", "{\"endpoint\":\"" + BOB + "\",\"epoch\":1}")
                    .expect(404, "room-not-found");
        }
        as(BOB).get("/members/" + ALICE + "/rooms").expect(404, "member-not-found");
        as(BOB).get("/users/" + ADMIN).expect(404, "user-not-found");
    }

    @Test
    void listsHavePagesWithALinkToTheNext() {
        Set<String> rooms = new TreeSet<>();
        for (int i = 0; i < 5; i++) {
            SignedRoom room = create(CAROL);
            invite(room, CAROL, BOB).expect(201);
            rooms.add(room.id().value());
        }
        assertThat(pages(CAROL, "/members/" + CAROL + "/rooms", "room_id")).containsAll(rooms);
        assertThat(pages(ADMIN, "/rooms", "room_id")).containsAll(rooms);
        assertThat(pages(ADMIN, "/users", "endpoint")).contains(ADMIN.nkey(), REVOKED.nkey());
        assertThat(pages(BOB, "/rooms/" + rooms.iterator().next() + "/members", "endpoint"))
                .containsExactlyInAnyOrder(BOB.nkey(), CAROL.nkey());
        as(ALICE).get("/rooms").expect(403, "admin-only");
        as(ADMIN).get("/users?limit=0").expect(400, "malformed-limit");
        as(ADMIN).get("/users?limit=1001").expect(400, "malformed-limit");
        as(ADMIN).get("/users?cursor=%2F").expect(400, "malformed-cursor");
        as(ADMIN).get("/rooms?cursor=Li4").expect(400, "malformed-cursor");
    }

    /** Reads a list in pages of two entries, by the links of the answers, and checks that no page repeats an entry. */
    private static List<String> pages(Endpoint caller, String path, String key) {
        List<String> all = new ArrayList<>();
        Optional<String> next = Optional.of(path + "?limit=2");
        while (next.isPresent()) {
            Reply page = as(caller).get(next.get()).expect(200);
            page.array().forEach(entry -> all.add(entry.requiredString(key)));
            next = page.answer()
                    .headers()
                    .firstValue("Link")
                    .map(link -> link.replaceFirst("^<(.*)>; rel=\"next\"$", "$1"));
            assertThat(next.isEmpty() || page.array().size() == 2).isTrue();
            assertThat(page.answer().headers().firstValue("Unibus-Next-Cursor"))
                    .isEqualTo(next.map(link -> link.substring(link.indexOf("cursor=") + 7)));
        }
        assertThat(all).isSorted().doesNotHaveDuplicates();
        return all;
    }

    @Test
    void allowlistIsForAdmins() {
        Endpoint dave = Peers.endpoint(20);
        as(ALICE).get("/users").expect(403, "admin-only");
        as(ALICE)
                .post("/users", "{\"endpoint\":\"" + dave + "\",\"handle\":\"dave\"}")
                .expect(403, "admin-only");
        as(ALICE).post("/users/" + ADMIN + "/revoke", "").expect(403, "admin-only");
        as(ADMIN)
                .post("/users", "{\"endpoint\":\"" + dave + "\",\"handle\":\"d d\"}")
                .expect(400, "malformed-handle");
        as(ADMIN)
                .post("/users", "{\"endpoint\":\"" + dave + "\",\"handle\":\"dave\",\"role\":\"king\"}")
                .expect(400, "malformed-role");
        as(ADMIN)
                .post("/users", "{\"endpoint\":\"" + dave + "\",\"handle\":\"dave\"}")
                .expect(201);
        as(ADMIN)
                .post("/users", "{\"endpoint\":\"" + dave + "\",\"handle\":\"dave\"}")
                .expect(409, "user-exists");
        String named = "{\"endpoint\":\"" + Peers.endpoint(22) + "\",\"handle\":\"DAVE\"}";
        as(ADMIN).post("/users", named).expect(409, "handle-taken");
        as(ADMIN).post("/users/" + dave + "/rename", "{\"handle\":\"admin\"}").expect(409, "handle-taken");
        as(ALICE).post("/users/" + dave + "/rename", "{\"handle\":\"x\"}").expect(403, "admin-only");
        as(ADMIN)
                .post("/users/" + Peers.endpoint(22) + "/rename", "{\"handle\":\"x\"}")
                .expect(404, "user-not-found");
        as(ADMIN).post("/users/" + dave + "/rename", "{\"handle\":\"dave.d\"}").expect(200);
        as(dave).get("/users/" + dave).expect(200);
        as(ADMIN).get("/users").expect(200);
        as(ADMIN).get("/members/" + dave + "/rooms").expect(200);
        as(ADMIN).post("/users/" + dave + "/revoke", "").expect(200);
        as(ADMIN).post("/users/" + dave + "/revoke", "").expect(200);
        as(dave).get("/users/" + dave).expect(403, "user-revoked");
        as(ADMIN).post("/users/" + Peers.endpoint(21) + "/revoke", "").expect(404, "user-not-found");
        as(ADMIN).post("/users/" + ADMIN + "/revoke", "").expect(409, "last-admin");
    }

    @Test
    void oneOfManyConcurrentRekeysWins() {
        SignedRoom room = create(ALICE);
        List<String> bodies = IntStream.range(0, 8)
                .mapToObj(i -> text(room.rekey(identityOf(ALICE), Map.of(ALICE, KEY), List.of())::writeFields))
                .toList();
        List<CompletableFuture<Reply>> rekeys = bodies.stream()
                .map(body ->
                        CompletableFuture.supplyAsync(() -> as(ALICE).post("/rooms/" + room.id() + "/rekey", body)))
                .toList();
        assertThat(rekeys.stream().map(CompletableFuture::join).filter(reply -> reply.status() == 200))
                .hasSize(1);
        assertThat(rekeys.stream().map(CompletableFuture::join).filter(reply -> reply.status() == 409))
                .hasSize(7)
                .allSatisfy(reply -> reply.expect(409, "epoch-conflict"));
    }

    @Test
    void operationsAreForTheHost() {
        for (String path : List.of("/", "/status", "/metrics", "/livez", "/readyz", "/openapi.yaml")) {
            send("", "GET", path, "").expect(200);
        }
        assertThat(send("", "GET", "/readyz?verbose", "").expect(200).json().object("checks"))
                .isPresent();
        assertThat(send("", "GET", "/status", "").json().requiredBoolean("ready"))
                .isTrue();
        assertThat(send("", "GET", "/", "").answer().body()).contains("<code>unibus console</code>");
    }

    @Test
    void consoleServesItsOwnFilesAndNoOtherResource() {
        for (String file : List.of("main.js", "dom.js", "theme.css", "icon.svg")) {
            send("", "GET", "/console/page/" + file, "").expect(200);
        }
        for (String file :
                List.of("absent.js", "gateway.js", "index.html", "..%2Fconsole%2Fmain.js", "..%2FApiRoutes.class")) {
            send("", "GET", "/console/page/" + file, "").expect(404);
        }
    }

    @Test
    void consoleShowsInNoPageOfOthers() {
        assertThat(send("", "GET", "/", "").expect(200).answer().headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("frame-ancestors 'none'"));
    }

    @Test
    void unknownMethodsDoNotGrowTheMetrics() throws Exception {
        for (int i = 0; i < 20; i++) {
            CLIENT.send(
                    HttpRequest.newBuilder(URI.create(url + "/livez"))
                            .method("MADEUP" + i, BodyPublishers.noBody())
                            .build(),
                    BodyHandlers.discarding());
        }
        assertThat(send("", "GET", "/metrics", "").expect(200).answer().body())
                .doesNotContain("MADEUP")
                .contains("method=\"other\",route=\"/livez\"");
    }

    @Test
    void metricsHaveWhatIsInTheStoreAndWhatTheChildCounts() {
        String metrics = send("", "GET", "/metrics", "").expect(200).answer().body();
        for (String name : List.of(
                "unibus_records{kind=\"users\"}",
                "unibus_nats_connections",
                "unibus_nats_messages_total{direction=\"in\"}",
                "unibus_nats_message_bytes_total{direction=\"out\"}")) {
            assertThat(metrics).containsPattern("\n" + Pattern.quote(name) + " [1-9]");
        }
        assertThat(metrics).contains("\nunibus_nats_stored_bytes ");
    }

    @Test
    void requestsThatTheDescriptionAllowsAreUnderstood() {
        SignedRoom room = new SignedRoom(identityOf(ALICE), new Subject("described.subject"), KEY);
        String body = text(room.creation()::writeFields);
        assertThat(DESCRIPTION.requestErrors("POST /rooms", body)).isEmpty();
        as(ALICE).post("/rooms", body).expect(201);
        String invitation = text(room.invitation(identityOf(ALICE), BOB, MEMBER, KEY)::writeFields);
        assertThat(DESCRIPTION.requestErrors("POST /rooms/{room}/members", invitation))
                .isEmpty();
    }

    private record Reply(HttpResponse<String> answer) {
        int status() {
            return answer.statusCode();
        }

        Reply expect(int status) {
            assertThat(status()).as(answer.body()).isEqualTo(status);
            return this;
        }

        Reply expect(int status, String code) {
            expect(status);
            assertThat(json().requiredString("code")).isEqualTo(code);
            return this;
        }

        JsonObject json() {
            return JsonObject.parse(answer.body().getBytes(StandardCharsets.UTF_8));
        }

        List<JsonObject> array() {
            return JsonObject.parseArray(answer.body().getBytes(StandardCharsets.UTF_8));
        }
    }

    private record Caller(Endpoint endpoint) {
        Reply get(String path) {
            return send(endpoint.nkey(), "GET", path, "");
        }

        Reply post(String path, String body) {
            return send(endpoint.nkey(), "POST", path, body);
        }

        Reply delete(String path) {
            return send(endpoint.nkey(), "DELETE", path, "");
        }
    }

    private static Caller as(Endpoint endpoint) {
        return new Caller(endpoint);
    }

    private static SignedRoom create(Endpoint owner) {
        SignedRoom room = new SignedRoom(identityOf(owner), KEY);
        as(owner).post("/rooms", text(room.creation()::writeFields)).expect(201);
        return room;
    }

    private static Reply invite(SignedRoom room, Endpoint owner, Endpoint invited) {
        InviteRequest request = room.invitation(identityOf(owner), invited, MEMBER, KEY);
        Reply reply = as(owner).post("/rooms/" + room.id() + "/members", text(request::writeFields));
        room.taken();
        return reply;
    }

    private static String text(Consumer<JsonWriter> fields) {
        return new String(JsonWriter.object(fields), StandardCharsets.UTF_8);
    }

    private static String sealedKey(String path, Endpoint caller) {
        return as(caller).get(path).expect(200).json().requiredString("sealed_key");
    }

    private static String keys(Endpoint... endpoints) {
        Set<String> fields = new TreeSet<>();
        for (Endpoint endpoint : endpoints) {
            fields.add("\"" + endpoint + "\":\"" + KEY.base64url() + "\"");
        }
        return "{" + String.join(",", fields) + "}";
    }

    private static String lower(Endpoint endpoint) {
        return endpoint.nkey().toLowerCase(Locale.ROOT);
    }

    private static Reply send(String caller, String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(HangLimit.DURATION)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        Optional.of(caller).filter(name -> !name.isEmpty()).ifPresent(name -> request.header("Unibus-Endpoint", name));
        HttpResponse<String> answer =
                CLIENT.sendAsync(request.build(), BodyHandlers.ofString()).join();
        DESCRIPTION.requireDescribed(
                method + " "
                        + TEMPLATES
                                .find(path.replaceFirst("\\?.*", ""))
                                .orElseThrow()
                                .template(),
                answer);
        return new Reply(answer);
    }
}
