package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills a node on each side of the commit of a resize. A lock on its database, or its paused server, holds it there. */
@SuppressWarnings("NullAway.Init")
final class ResizeCrashIT {
    private static final HistoryPolicy BEFORE = new HistoryPolicy(Duration.ofHours(1), 2 << 20);
    private static final HistoryPolicy AFTER = new HistoryPolicy(Duration.ofHours(1), 32 << 20);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity owner = Identity.generate(Randoms.secure(Settings.random()));
    private NodeProcess node;
    private UnibusClient client;

    @BeforeEach
    void start() {
        node = scenario.aNode().with("--op-timeout", "2m").start();
        client = UnibusClient.builder(node.awaitReady().http())
                .identity(owner)
                .stateless()
                .connect();
        scenario.closeAfterwards(client);
    }

    @Test
    void queueKeepsItsSizeAfterACrashBeforeTheCommit() throws SQLException {
        RoomId queue = beginResizeOfQueue(this::crash);
        start();

        BusRoom room = client.room(queue);
        assertThat(room.info().policy().history()).contains(BEFORE);
        assertThat(room.resize(present -> AFTER)).isEqualTo(AFTER);
        requireLargeQueue(room);
    }

    @Test
    void queueHasItsNewSizeAfterACrashJustAfterTheCommit() throws SQLException {
        RoomId queue = beginResizeOfQueue(() -> node.child().pause()); // the owner can write no batch with the new link
        awaitCommit();
        crash();
        start();

        requireLargeQueue(client.room(queue));
    }

    @Test
    void streamOfAHistoryFollowsAfterACrashJustAfterTheCommit() {
        BusRoom room = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(BEFORE));
        room.publish("early").join();
        node.child().pause();
        var unused = CompletableFuture.runAsync(() -> room.resize(present -> AFTER));
        awaitCommit();
        assertThat(hasLargeStream(room.id())).isFalse();

        crash();
        start();

        assertThat(client.room(room.id()).info().policy().history()).contains(AFTER);
        Await.until("the stream to grow", HangLimit.DURATION, () -> hasLargeStream(room.id()));
    }

    /** Runs an action when the node has enlarged the log of a new queue, and still waits to commit the link. */
    private RoomId beginResizeOfQueue(Runnable beforeCommit) throws SQLException {
        BusRoom room = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(BEFORE));
        room.jobs().submit(waiting(0));
        try (Connection database = openDatabase();
                Statement statement = database.createStatement()) {
            statement.execute("BEGIN IMMEDIATE");
            var unused = CompletableFuture.runAsync(() -> room.resize(present -> AFTER));
            Await.until("the log to grow", HangLimit.DURATION, () -> hasLargeStream(room.id()));
            beforeCommit.run();
        }
        return room.id();
    }

    private void requireLargeQueue(BusRoom room) {
        IntStream.range(1, 20).forEach(number -> room.jobs().submit(waiting(number)));
        assertThat(room.jobs().submit(waiting(0)).isDuplicate()).isTrue();
        assertThat(room.jobs().list()).hasSize(20);
    }

    private static JobRequest waiting(int number) {
        return JobRequest.to("mail").key("key-" + number).text("x".repeat(800_000));
    }

    private void crash() {
        Proc child = node.child();
        node.killJvm();
        child.kill();
        client.close();
    }

    private void awaitCommit() {
        Await.until("the commit", HangLimit.DURATION, () -> {
            try (Connection database = openDatabase();
                    Statement statement = database.createStatement();
                    ResultSet size = statement.executeQuery("SELECT history_bytes FROM rooms")) {
                return size.next() && size.getLong(1) == AFTER.maxBytes();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private Connection openDatabase() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + node.dataDirectory().resolve("unibus.db"));
    }

    private boolean hasLargeStream(RoomId room) {
        Path configuration = Path.of(BusSubjects.historyStream(room), "meta.inf");
        try (Stream<Path> files = Files.walk(node.dataDirectory())) {
            Optional<Path> found =
                    files.filter(file -> file.endsWith(configuration)).findAny();
            return found.isPresent() && Files.readString(found.get()).contains("\"max_bytes\":" + AFTER.maxBytes());
        } catch (UncheckedIOException e) {
            return false; // a temporary file has gone during the walk
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
