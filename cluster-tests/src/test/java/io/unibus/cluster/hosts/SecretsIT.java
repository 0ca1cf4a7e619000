package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.RoomSecret;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Peer;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that three nodes with bus-auth {@code enforce} show none of their secrets to others, even with the most verbose
 * log.
 */
final class SecretsIT {
    private static final String PASSWORD = "a-password-of-a-client";
    private static final String TOKEN = "a-token-of-a-client";
    private static final String MESSAGE = "what alice says in an encrypted room";
    private static final Pattern ROUTE_PASSWORD = Pattern.compile("password: \"([A-Za-z0-9_-]{43})\"");
    /** A JWT with more than its header, which says only that it is one. */
    private static final Pattern JWT = Pattern.compile("eyJ[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]{4,}");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void noSecretIsInALogAnArgumentAnAnswerOrAFileThatOthersCanRead() throws Exception {
        Path adminFile = scenario.directory("admin.seed");
        Path aliceFile = scenario.directory("alice.seed");
        Identity admin = Identity.create(adminFile);
        Identity alice = Identity.create(aliceFile);
        Cluster cluster = scenario.aCluster()
                .withLongOpTimeout()
                .with("--bus-auth", "enforce")
                .with("--log-level", "debug")
                .environment("UNIBUS_NATS_DEBUG", "trace")
                .start()
                .awaitReady();
        useAll(cluster, admin, alice);
        Map<String, String> secrets = new LinkedHashMap<>();
        secrets.put("seed of the admin", Files.readString(adminFile).strip());
        secrets.put("seed of a user", Files.readString(aliceFile).strip());
        secrets.put("cluster key", Files.readString(cluster.key()).strip().replaceFirst(".*:", ""));
        secrets.put("route password", routePassword(cluster.node(1)));
        secrets.put("private key for the routes", routeKey(cluster.node(1)));
        secrets.put(
                "host token",
                Files.readString(cluster.node(1).dataDirectory().resolve("host.token"))
                        .strip());
        secrets.put("password", PASSWORD);
        secrets.put("token", TOKEN);
        for (Map.Entry<String, String> place : places(cluster).entrySet()) {
            secrets.forEach((name, secret) -> forms(secret)
                    .forEach(form -> assertThat(place.getValue().contains(form))
                            .as("the %s in %s", name, place.getKey())
                            .isFalse()));
            assertThat(JWT.matcher(place.getValue()).find())
                    .as("a JWT in " + place.getKey())
                    .isFalse();
        }

        String roomKey = speak(cluster.node(2), aliceFile);
        cluster.stop();
        for (Path file : files(scenario.root())) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            assertThat(content.contains(MESSAGE)).as("a message in %s", file).isFalse();
            assertThat(content.contains(roomKey)).as("a room's key in %s", file).isFalse();
            assertThat(content.contains(secrets.get("seed of a user")) && !file.equals(aliceFile))
                    .as("a user's seed in %s", file)
                    .isFalse();
        }
    }

    /**
     * Says something in an encrypted room whose messages the nodes store.
     *
     * @return the bytes of the room's key, as characters
     */
    private static String speak(ClusterNode node, Path seed) throws Exception {
        HistoryPolicy hour = new HistoryPolicy(Duration.ofHours(1), 1 << 20);
        try (UnibusClient client = UnibusClient.connect(node.url(), seed)) {
            BusRoom room = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(hour));
            Receipt receipt = room.publish(MESSAGE).get(HangLimit.SECONDS, TimeUnit.SECONDS);
            assertThat(receipt.isStored()).isTrue();
            RoomSecret secret = new Rooms(client.controlPlane(), Identity.load(seed)).secret(room.id(), Epoch.FIRST);
            Field bytes = RoomSecret.class.getDeclaredField("bytes"); // no method returns them
            bytes.setAccessible(true);
            return new String((byte[]) bytes.get(secret), StandardCharsets.ISO_8859_1);
        }
    }

    private static void useAll(Cluster cluster, Identity admin, Identity alice) throws IOException {
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        ControlPlaneClient.of(cluster.node(1).url(), admin)
                .addUser(new AddUserRequest(alice.endpoint(), new Handle("alice"), UserRole.MEMBER));
        cluster.awaitKnown(alice);
        new Rooms(ControlPlaneClient.of(cluster.node(2).url(), alice), alice)
                .create(Optional.empty(), RoomPolicy.DEFAULT);
        try (BusMember member = BusMember.of(cluster.node(3).nats(), alice)) {
            Await.until("a login", HangLimit.DURATION, member::isConnected);
        }
        logIn(cluster.node(1), "\"user\":\"somebody\",\"pass\":\"" + PASSWORD + "\"");
        logIn(cluster.node(1), "\"auth_token\":\"" + TOKEN + "\"");
    }

    /** Logs in with credentials that the server must refuse, and returns when it has. */
    private static void logIn(ClusterNode node, String fields) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(Peer.addressOf("nats://" + node.nats()));
            socket.setSoTimeout(HangLimit.MILLIS);
            socket.getOutputStream()
                    .write(("CONNECT {\"verbose\":false," + fields + "}\r\nPING\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("-ERR");
        }
    }

    private static String routePassword(ClusterNode node) throws IOException {
        Matcher matcher =
                ROUTE_PASSWORD.matcher(Files.readString(node.dataDirectory().resolve("nats-server.conf")));
        assertThat(matcher.find()).isTrue();
        return matcher.group(1);
    }

    /** Returns the second line of the key's Base64, which holds most of the secret. */
    private static String routeKey(ClusterNode node) throws IOException {
        List<String> lines = Files.readAllLines(node.dataDirectory().resolve("nats-server.routes.key"));
        assertThat(lines).first().asString().contains("BEGIN PRIVATE KEY");
        return lines.get(2);
    }

    private static Stream<String> forms(String secret) {
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        return Stream.of(
                secret,
                Base64.getEncoder().withoutPadding().encodeToString(bytes),
                Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
    }

    /** Returns all texts that others may see, by the place where they are. */
    private Map<String, String> places(Cluster cluster) throws IOException {
        Map<String, String> places = new LinkedHashMap<>();
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.log()).as("the log, which is to be verbose").contains("MSG_PAYLOAD");
            places.put("the log of " + node, node.log());
            for (String path : List.of("/status", "/metrics", "/")) {
                places.put(path + " of " + node, node.getAsOperator(path).body());
            }
        }
        for (Proc process : Proc.touching(scenario.root())) {
            places.put("the arguments of " + process.pid(), process.commandLine());
        }
        for (Path file : files(scenario.root())) {
            try {
                if (isReadableByOthers(file)) {
                    places.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
                }
            } catch (NoSuchFileException e) {
                // a temporary file of a server, which runs
            }
        }
        return places;
    }

    private static boolean isReadableByOthers(Path file) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        return permissions.contains(PosixFilePermission.OTHERS_READ)
                || permissions.contains(PosixFilePermission.GROUP_READ);
    }

    /** Returns all files, but for those that running servers remove meanwhile. */
    private static List<Path> files(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }
        });
        return files;
    }
}
