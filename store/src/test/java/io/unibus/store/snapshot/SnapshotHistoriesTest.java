package io.unibus.store.snapshot;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.newRoom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotHistoriesTest {
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), 1L << 24);
    private static final Instant STORED = Instant.parse("2026-01-02T03:04:05.678Z");
    private static final SnapshotHistory FULL = new SnapshotHistory(new RoomId("a"), KEPT, 8);
    private static final SnapshotHistory EXPIRED = new SnapshotHistory(new RoomId("b"), KEPT, 3);
    private static final SnapshotHistory LAST = new SnapshotHistory(new RoomId("c"), KEPT, 1);

    @TempDir
    private Path directory;

    @BeforeEach
    void createRooms() {
        try (SqliteStore store = SqliteStore.open(directory.resolve("db"), HangLimit.DURATION)) {
            for (SnapshotHistory history : List.of(FULL, EXPIRED, LAST)) {
                RoomId room = history.room();
                RoomPolicy policy = new RoomPolicy(false).withHistory(KEPT);
                done(store.createRoom(newRoom(room, Subject.defaultFor(room), policy, endpoint(1), NOW)));
            }
        }
    }

    @Test
    void historiesFollowTheRecordsInThisForm() throws IOException {
        SnapshotSummary written = write(Map.of(FULL, List.of(message(7, "x"), message(8, "y"))));

        List<String> lines = Files.readAllLines(file());
        assertThat(lines.get(0)).isEqualTo("{\"unibus_snapshot\":9}");
        assertThat(lines.subList(lines.size() - 6, lines.size()))
                .containsExactly(
                        "{\"history\":{\"room_id\":\"a\",\"last\":8}}",
                        "{\"message\":{\"position\":7,\"stored_at\":\"2026-01-02T03:04:05.678Z\",\"id\":\"x\",\"data\":\"eA\"}}",
                        "{\"message\":{\"position\":8,\"stored_at\":\"2026-01-02T03:04:05.678Z\",\"id\":\"y\",\"data\":\"eQ\"}}",
                        "{\"history\":{\"room_id\":\"b\",\"last\":3}}",
                        "{\"history\":{\"room_id\":\"c\",\"last\":1}}",
                        "{\"history_manifest\":{\"histories\":3,\"messages\":2,\"sha256\":\""
                                + written.histories().sha256() + "\"}}");
        assertThat(open().summary()).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6, 7})
    void historiesOfAnEarlierVersionAreRead(int version) throws IOException {
        SnapshotSummary written = write(Map.of(FULL, List.of(message(7, "x"), message(8, "y"))));
        Files.writeString(file(), Files.readString(file()).replace("snapshot\":9}", "snapshot\":" + version + "}"));

        assertThat(open().summary()).isEqualTo(written);
    }

    @Test
    void largestMessageIsReadAfterHistoriesThatWereLeftUnfinished() {
        byte[] data = new byte[1 << 20];
        new Random(1).nextBytes(data);
        SnapshotMessage largest = new SnapshotMessage(1, STORED, Optional.empty(), data);
        write(Map.of(FULL, List.of(message(7, "x"), message(8, "y")), LAST, List.of(largest)));

        HistorySource histories = open().histories();
        assertThat(histories.histories()).containsExactly(FULL, EXPIRED, LAST);
        try (HistorySource.Reader reader = histories.open()) {
            assertThat(reader.messagesOf(FULL).next()).get().matches(message(7, "x")::isSameAs);
            HistorySource.Messages messages = reader.messagesOf(LAST);
            assertThat(messages.next()).get().matches(largest::isSameAs);
            assertThat(messages.next()).isEmpty();
            assertThat(messages.next()).isEmpty();
        }
    }

    @Test
    void oversizedMessageIsKeptOrMakesTheSnapshotPartial() {
        SnapshotSummary written = write(Map.of(
                FULL, List.of(new SnapshotMessage(7, STORED, Optional.empty(), new byte[4 << 20])),
                LAST, List.of(new SnapshotMessage(1, STORED, Optional.empty(), new byte[10 << 20]))));

        assertThat(open().summary()).isEqualTo(written);
        assertThat(written.oversized()).isOne();
        assertThat(written.failures()).extracting(HistoryFailure::room).containsExactly(LAST.room());
    }

    @Test
    void oversizedMessageOfAnEarlierReleaseIsReadAndCounted() throws IOException {
        SnapshotSummary written = write(Map.of(LAST, List.of(message(1, "x"))));
        String text = Files.readString(file()).replace("\"eA\"", "\"" + "A".repeat(8 << 20) + "\"");
        String histories = text.substring(text.indexOf("{\"history\":"), text.indexOf("{\"history_manifest\":"));
        byte[] digest = Sha256Digest.create().digest(histories.getBytes(StandardCharsets.UTF_8));
        Files.writeString(
                file(),
                text.replace(written.histories().sha256(), HexFormat.of().formatHex(digest)));

        assertThat(open().summary().oversized()).isOne();
    }

    @Test
    void changedHistoriesAreRefused() throws IOException {
        write(Map.of(FULL, List.of(message(7, "x"), message(8, "y"))));
        List<String> good = Files.readAllLines(file());
        int history = good.size() - 6;

        assertRefused(good, lines -> lines.remove(history + 5), "it is truncated");
        assertRefused(good, lines -> lines.subList(history, history + 6).clear(), "it is truncated");
        assertRefused(good, lines -> lines.remove(history + 1), "says 2 messages in 3 histories");
        assertRefused(good, lines -> lines.replaceAll(line -> line.replace("\"eA\"", "\"eQ\"")), "with the digest");
        assertRefused(good, lines -> lines.replaceAll(line -> line.replace("\"eA\"", "\"*\"")), "not base64url");
        assertRefused(good, lines -> lines.replaceAll(line -> line.replace("\"x\"", "\"x\\r\\n\"")), "printable");
        assertRefused(good, lines -> Collections.swap(lines, history + 1, history + 2), "position 7 of room a");
        assertRefused(good, lines -> Collections.swap(lines, history + 3, history + 4), "does not come after");
        assertRefused(good, lines -> lines.remove(history), "belongs to no history");
        assertRefused(good, lines -> lines.set(history, lines.get(history).replace("\"a\"", "\"z\"")), "no room z");
        assertRefused(good, lines -> lines.add("{}"), "more after the manifest");
    }

    private void assertRefused(List<String> good, Consumer<List<String>> edit, String reason) throws IOException {
        List<String> lines = new ArrayList<>(good);
        edit.accept(lines);
        Files.write(file(), lines);
        assertThatThrownBy(this::open)
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining(file() + ", line ")
                .hasMessageContaining(reason);
    }

    private static SnapshotMessage message(long position, String text) {
        return new SnapshotMessage(position, STORED, Optional.of(text), text.getBytes(StandardCharsets.UTF_8));
    }

    private SnapshotSummary write(Map<SnapshotHistory, List<SnapshotMessage>> messages) {
        try (SnapshotSource records = SqliteSnapshotSource.open(directory.resolve("db"), HangLimit.DURATION)) {
            return SnapshotFile.write(
                    file(), SnapshotFile.Coding.PLAIN, records, new ListedHistories(messages), ProgressListener.NONE);
        }
    }

    private SnapshotFile open() {
        return SnapshotFile.open(file(), SnapshotFile.Coding.PLAIN, ProgressListener.NONE);
    }

    private Path file() {
        return directory.resolve("snapshot");
    }

    private record ListedHistories(Map<SnapshotHistory, List<SnapshotMessage>> messages) implements HistorySource {
        @Override
        public List<SnapshotHistory> histories() {
            return List.of(FULL, EXPIRED, LAST);
        }

        @Override
        public long count() {
            return messages.values().stream().mapToLong(List::size).sum();
        }

        @Override
        public Reader open() {
            return history -> {
                Iterator<SnapshotMessage> rest =
                        messages.getOrDefault(history, List.of()).iterator();
                return () -> rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
            };
        }
    }
}
