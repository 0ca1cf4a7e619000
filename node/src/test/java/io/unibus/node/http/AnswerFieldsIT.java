package io.unibus.node.http;

import static io.unibus.node.http.Peers.ADMIN;
import static io.unibus.node.http.Peers.identityOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.program.Version;
import io.unibus.cli.trust.TrustedCa;
import io.unibus.client.Identity;
import io.unibus.client.StatusClient;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobRequest;
import io.unibus.embeddednats.DebugMode;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.control.InvitationKey;
import io.unibus.node.control.SignedRoom;
import io.unibus.node.host.HostToken;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.Headers;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.store.MemoryStore;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Provokes every field of every answer, to hold the node and {@code docs/openapi.yaml} to the same fields.
 *
 * <p>To add a field to a response, describe it there and provoke it here. Clients read it as optional, after
 * {@code JsonObject.parseAnswer}, as long as they may meet a node of the last release.
 */
@SuppressWarnings("NullAway.Init")
final class AnswerFieldsIT {
    private static final OpenApi DESCRIPTION = OpenApi.load();
    private static final SealedKey KEY = SealedKey.parse("c2VhbGVk");
    private static final RoomPolicy POLICY =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));

    /** A node with the replicated store, which takes callers by name and counts them as denials. Its backups fail. */
    private static TestNode replicated;

    /** A node with TLS, enforced logins, backups and monitoring, whose status has further fields. */
    private static TestNode enforcing;

    /** A server without a bus, which is never ready. */
    private static HttpServer unready;

    /** Stays connected, to be listed as a peer. */
    private static UnibusClient client;

    private static HttpClient http;
    private static RoomId withHistory;
    private static RoomId withJob;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path noDirectory = Files.createFile(directory.resolve("file"));
        replicated = TestNode.start(
                directory.resolve("a"),
                Map.of(
                        NodeOption.STORE,
                        "kv",
                        NodeOption.HISTORY_STREAMS,
                        "1",
                        NodeOption.BUS_AUTH,
                        "soft",
                        NodeOption.BACKUP_DIR,
                        noDirectory.toString()));
        enforcing = TestNode.start(
                directory.resolve("b"),
                Map.of(
                        NodeOption.TLS,
                        "auto",
                        NodeOption.BUS_AUTH,
                        "enforce",
                        NodeOption.BACKUP_DIR,
                        directory.resolve("backups").toString()),
                Map.of(DebugMode.VARIABLE, "1"));
        unready = new ServerParts(new MemoryStore(), directory).server(HttpLimits.DEFAULT);
        unready.start();
        Path ca = Files.writeString(directory.resolve("ca.pem"), run("ca --data-dir " + directory.resolve("b")));
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TrustedCa.contextOf(ca))
                .build();
        for (String node : List.of("a", "b")) { // a node without users makes no backup
            run("user add " + ADMIN + " --handle admin --admin --data-dir " + directory.resolve(node));
        }
        client = UnibusClient.builder(replicated.http())
                .identity(identityOf(ADMIN))
                .stateless()
                .connect();
        withHistory = client.createRoom(Optional.empty(), POLICY).id();
        client.room(withHistory).publish("hello").join();
        withJob = client.createRoom(
                        Optional.empty(), POLICY.withQueue(POLICY.history().orElseThrow()))
                .id();
        client.room(withJob).jobs().submit(JobRequest.to("work").text("hello"));
        client.createRoom(Optional.empty(), POLICY); // is shared
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {client, unready, enforcing, replicated}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @Test
    void answersHaveTheDescribedFieldsAndNoOthers() throws InterruptedException {
        Tour tour = new Tour();
        Endpoint guest = Peers.endpoint(31);
        tour.rooms(guest);
        tour.queueStorage();
        tour.files();
        tour.invitations();
        tour.operations();
        Set<String> expected = DESCRIPTION.answerFields();
        expected.remove("GET /status: cluster.meta_leader"); // only in a cluster of several servers
        // Only in a cluster too.
        expected.removeIf(field -> field.matches("GET /status: histories\\.not_whole.+"));
        expected.removeIf(field -> field.matches("GET /status: damage\\.replicas.+")); // only with a bad disk
        expected.removeIf(field -> field.matches("GET /status: nats\\.actions.+")); // only after a restart
        expected.removeIf(field -> field.matches(
                "GET /rooms/\\S+/files: files.*missing.+|.*/complete: missing.+")); // complete files lack nothing
        if (Version.commit().isEmpty()) {
            expected.remove("GET /status: node.commit");
        }
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();
        while (!tour.fields.containsAll(expected) && System.nanoTime() - deadline < 0) {
            Thread.sleep(100); // the servers report the state of the cluster every few seconds
            tour.operations();
        }

        assertThat(expected)
                .as("Described fields that this test must provoke")
                .filteredOn(field -> !tour.fields.contains(field))
                .isEmpty();
        assertThat(tour.operations).containsAll(DESCRIPTION.operations());
    }

    @Test
    void libraryAndCommandsGetTheCommit() {
        byte[] ofLibrary = new StatusClient(replicated.http(), Optional.empty()).status();
        byte[] ofCommand = run("status --json --url " + replicated.http()).getBytes(StandardCharsets.UTF_8);

        for (byte[] status : List.of(ofLibrary, ofCommand)) {
            assertThat(JsonObject.parseAnswer(status)
                            .object("node")
                            .orElseThrow()
                            .string("commit"))
                    .isEqualTo(Version.commit());
        }
    }

    @Test
    void headerOfTheLevelIsIgnored() throws Exception {
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(replicated.http().resolve("/status"))
                        .header(Headers.API_LEVEL, "1")
                        .build(),
                BodyHandlers.ofString());

        assertThat(AnswerFields.sent("GET /status", answer)).contains("GET /status: health.verdict");
    }

    private static String run(String words) {
        CommandRun run = CommandRun.of(words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    /** The requests of an admin, with the operations and fields that they have met. */
    private static final class Tour {
        private final Set<String> operations = new TreeSet<>();
        private final Set<String> fields = new TreeSet<>();

        void rooms(Endpoint guest) {
            Identity admin = identityOf(ADMIN);
            SignedRoom room =
                    new SignedRoom(admin, KEY, POLICY.withQueue(POLICY.history().orElseThrow()));
            RoomId id = room.id();
            call(201, "POST /rooms", text(room.creation()::writeFields));
            call(
                    201,
                    "POST /rooms/{room}/members",
                    text(room.invitation(admin, guest, MemberRole.MEMBER, KEY)::writeFields),
                    id);
            room.taken();
            users(guest); // which revokes this member
            call(200, "GET /rooms", "");
            call(200, "GET /rooms/{room}", "", id);
            call(200, "GET /rooms/{room}/members", "", id);
            call(200, "GET /rooms/{room}/links", "", id);
            call(200, "GET /rooms/{room}/keys/{endpoint}", "", id, ADMIN);
            call(200, "GET /rooms/{room}/history", "", withHistory);
            call(200, "GET /members/{endpoint}/rooms", "", ADMIN);
            call(
                    204,
                    "DELETE /rooms/{room}/members/{endpoint}",
                    text(room.removal(admin, guest)::writeFields),
                    id,
                    guest);
            room.taken();
            String rekey = text(room.rekey(admin, Map.of(ADMIN, KEY), List.of())::writeFields);
            call(200, "POST /rooms/{room}/rekey", rekey, id);
            call(409, "POST /rooms/{room}/rekey", rekey, id);
            call(409, "POST /rooms/{room}/rekey", rekey.replace("\"epoch\":2", "\"epoch\":3"), id);
            call(422, "POST /rooms/{room}/rekey", "{\"epoch\":3}", id);
            call(422, "POST /rooms/{room}/rekey", "{\"epoch\":3,\"keys\":{\"" + ADMIN + "\":\"AA\"}}", id);
            call(204, "DELETE /rooms/{room}", "", id);
        }

        void users(Endpoint guest) {
            call(201, "POST /users", "{\"endpoint\":\"" + guest + "\",\"handle\":\"guest\"}");
            call(200, "POST /users/{endpoint}/rename", "{\"handle\":\"visited\"}", guest);
            call(200, "POST /users/{endpoint}/revoke", "", guest);
            call(200, "GET /users/{endpoint}", "", guest);
            call(200, "GET /users", "");
        }

        void queueStorage() {
            call(200, "GET /rooms/{room}/checkpoints", "", withJob);
            call(400, "POST /rooms/{room}/checkpoints", "", withJob);
            call(404, "GET /rooms/{room}/checkpoints/{checkpoint}", "", withJob, "1-" + "5a".repeat(32) + "-" + ADMIN);
            call(200, "GET /rooms/{room}/frames?positions=1", "", withJob);
        }

        void files() {
            String file = " /rooms/{room}/files/{id}";
            String reservation = "{\"size\":1,\"chunks\":1,\"keep_ms\":3600000}";
            List<String> ids = List.of("a".repeat(32), "b".repeat(32));
            for (String id : ids) {
                call(200, "PUT" + file, reservation, withJob, id);
                call(200, "GET" + file, "", withJob, id);
                call(204, "PUT" + file + "/chunks/{chunk}", "x", withJob, id, 0);
                call(200, "POST" + file + "/complete", "{\"descriptor\":\"AA==\"}", withJob, id);
                call(200, "PUT" + file, reservation, withJob, id);
                call(200, "GET" + file, "", withJob, id);
                call(200, "GET" + file + "/chunks/{chunk}", "", withJob, id, 0);
                call(409, "POST" + file + "/attach", "{\"position\":1}", withJob, id);
            }
            call(200, "GET /rooms/{room}/files?limit=1", "", withJob);
            call(204, "DELETE" + file, "", withJob, ids.get(0));
        }

        void invitations() {
            InvitationKey key = new InvitationKey();
            Optional<RoomId> room = Optional.of(withHistory);
            String terms = text(new InvitationTerms(
                    key.id(),
                    room,
                    Optional.of(new Handle("new")),
                    UserRole.MEMBER,
                    1,
                    Instant.now().plus(HangLimit.DURATION))::writeFields);
            String proof = text(key.proof(room, ADMIN)::writeFields);
            call(201, "POST /invitations", terms);
            call(200, "POST /invitations/{invitation}/redeem", proof, key.id());
            call(201, "POST /invitations", terms);
            call(200, "GET /invitations", "");
            call(200, "GET /invitations/{invitation}", "", key.id());
            call(200, "POST /invitations/{invitation}/revoke", "", key.id());
            call(200, "POST /invitations/{invitation}/void", "", key.id());
            call(409, "POST /invitations/{invitation}/redeem", proof, key.id());

            InvitationId forGuests = new InvitationKey().id();
            call(
                    201,
                    "POST /invitations",
                    text(new InvitationTerms(
                            forGuests,
                            room,
                            Optional.of(new Handle("visitor")),
                            UserRole.MEMBER,
                            1,
                            Instant.now().plus(HangLimit.DURATION),
                            true)::writeFields));
            call(200, "GET /invitations", "");
            call(200, "GET /invitations/{invitation}", "", forGuests);
            call(200, "POST /invitations/{invitation}/revoke", "", forGuests);
            call(200, "POST /invitations/{invitation}/void", "", forGuests);
        }

        void operations() {
            for (String path :
                    List.of("/", "/livez", "/readyz?verbose", "/status", "/metrics", "/openapi.yaml", "/nodes")) {
                call(200, "GET " + path, "");
            }
            call(200, "GET /console/page/{file}", "", "main.js");
            for (String path : List.of("/peers", "/overview/rooms", "/overview/users", "/rooms?usage")) {
                call(200, "GET " + path, "");
            }
            call(200, "GET /rooms/{room}?usage", "", withHistory);
            call(200, "GET /members/{endpoint}/rooms?usage", "", ADMIN);
            call(426, "GET /bus", "");
            call(200, "GET /console/activity", "");
            call(200, "GET /console/audit?limit=5", "");
            call(404, "DELETE /nodes/{node}", "", "absent");
            call(200, "GET /nodes/{node}/safe-to-stop", "", "node-1");
            call(enforcing.http(), 200, "GET /status", ""); // unsigned, and so without names
            send(
                    HttpRequest.newBuilder(enforcing.http().resolve("/status"))
                            .header(
                                    "Authorization",
                                    HostToken.findIn(enforcing.dataDir())
                                            .orElseThrow()
                                            .authorization()),
                    200,
                    "GET /status");
            call(URI.create(unready.url()), 503, "GET /readyz", "");
        }

        private void call(int status, String route, String body, Object... parameters) {
            call(replicated.http(), status, route, body, parameters);
        }

        private void call(URI node, int status, String route, String body, Object... parameters) {
            String[] methodAndPath =
                    route.replaceAll("\\{[a-z]+}", "%s").formatted(parameters).split(" ", 2);
            HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(methodAndPath[1]))
                    .method(methodAndPath[0], BodyPublishers.ofString(body))
                    .header("Accept", "application/x-ndjson, */*")
                    .header(Headers.ENDPOINT, ADMIN.nkey());
            send(request, status, route);
        }

        private void send(HttpRequest.Builder request, int status, String route) {
            HttpResponse<String> answer = http.sendAsync(
                            request.timeout(HangLimit.DURATION).build(), BodyHandlers.ofString())
                    .join();
            assertThat(answer.statusCode())
                    .as(route + " answered " + answer.body())
                    .isEqualTo(status);
            String operation = route.replaceFirst("\\?.*", "");
            DESCRIPTION.requireDescribed(operation, answer);
            operations.add(operation);
            fields.addAll(AnswerFields.sent(operation, answer));
        }

        private static String text(Consumer<JsonWriter> fields) {
            return new String(JsonWriter.object(fields), StandardCharsets.UTF_8);
        }
    }
}
