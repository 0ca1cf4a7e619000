package io.unibus.store.snapshot;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.LinkFixtures.linkedAtLength;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Rounds;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.sqlite.SqliteBackup;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import io.unibus.store.sqlite.SqliteSnapshotTarget;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotTest {
    @TempDir
    private Path directory;

    @Test
    void representativeControlPlaneHasThisForm() throws IOException {
        fill("source.db");
        export("source.db", "snapshot");
        List<String> lines = Files.readAllLines(file("snapshot"));
        assertThat(lines).hasSize(1 + 3 + 2 + 5 + 6 + 5 + 1 + 2);
        assertThat(lines.get(0)).isEqualTo("{\"unibus_snapshot\":9}");
        assertThat(lines.get(1))
                .isEqualTo("{\"user\":{\"endpoint\":\"" + endpoint(1) + "\",\"handle\":\"admin-" + endpoint(1) + "\","
                        + "\"role\":\"admin\",\"status\":\"active\",\"created_at\":\"2026-11-21T08:50:00.123Z\","
                        + "\"updated_at\":\"2026-11-21T08:50:00.123Z\"}}");
        assertThat(lines.get(5))
                .startsWith("{\"room\":{\"room_id\":\"team\"")
                .contains("\"epoch\":2,", "\"rekey_required\":false", "\"head\":{\"number\":5,\"hash\":\"");
        assertThat(lines.get(4)).contains("lobby").doesNotContain("head");
        assertThat(lines.get(6))
                .startsWith("{\"member\":{\"room_id\":\"lobby\",\"endpoint\":\"" + endpoint(1)
                        + "\",\"role\":\"member\",\"joined_at\":");
        assertThat(lines.get(11)).startsWith("{\"sealed_key\":{\"room_id\":\"team\",\"epoch\":1,\"endpoint\":\"");
        assertThat(lines.get(17)).startsWith("{\"link\":{\"room_id\":\"team\",\"number\":1,\"link\":\"");
        assertThat(lines.get(22))
                .isEqualTo("{\"deleted_room\":{\"room_id\":\"gone\",\"deleted_at\":\"2026-11-21T08:51:30.123Z\"}}");
        assertThat(lines.get(23))
                .startsWith("{\"manifest\":{\"users\":{\"count\":3,\"sha256\":\"")
                .contains("\"sealed_keys\":{\"count\":6,", "\"links\":{\"count\":5,");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("snapshot"))))
                .isEqualTo("rw-------");
        assertThat(names()).containsExactlyInAnyOrder("snapshot", "source.db");
    }

    @Test
    void queueIsReadFromTheSixthVersionOn() throws IOException {
        RoomPolicy queue = RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(7), 1L << 26));
        try (SqliteStore store = SqliteStore.open(file("source.db"), HangLimit.DURATION)) {
            done(store.createRoom(StoreFixtures.newRoom(
                    new RoomId("jobs"), new Subject("jobs"), queue, endpoint(1), StoreFixtures.NOW)));
        }
        export("source.db", "snapshot");
        assertReadAsVersions(6, 7, 8);
    }

    @Test
    void invitationsAreReadFromTheFifthVersionOn() throws IOException {
        fill("source.db");
        try (SqliteStore store = SqliteStore.open(file("source.db"), HangLimit.DURATION)) {
            StoreFixtures.add(store, StoreFixtures.registered(1, Optional.empty()));
            done(store.createRoom(StoreFixtures.openRoom(
                    new RoomId(StoreFixtures.invitationId(1).value()), endpoint(1))));
        }
        export("source.db", "snapshot");
        assertThat(Files.readAllLines(file("snapshot")))
                .anyMatch(line -> line.startsWith("{\"invitation\":{\"id\":\"" + StoreFixtures.invitationId(1)));
        importInto("copy.db", "snapshot");
        try (SqliteSnapshotSource copy = SqliteSnapshotSource.open(file("copy.db"), HangLimit.DURATION)) {
            Integrity.require(copy); // though a room has the invitation's id
        }
        assertReadAsVersions(5, 6, 7, 8);
    }

    @Test
    void recordsAreReadFromTheThirdAndTheFourthVersion() throws IOException {
        fill("source.db");
        export("source.db", "snapshot");
        assertReadAsVersions(3, 4);
    }

    /** Asserts that the file {@code snapshot}, in the form of each version, is imported whole. */
    private void assertReadAsVersions(int... versions) throws IOException {
        for (int version : versions) {
            Files.write(file("v" + version), bytes(linesAsVersion(version)));
            importInto(version + ".db", "v" + version);
            export(version + ".db", "from-v" + version);
            assertThat(file("from-v" + version)).hasSameBinaryContentAs(file("snapshot"));
        }
    }

    /** Returns the lines of the file {@code snapshot} with another version. Up to the third, the records' manifest ends a file. */
    private List<String> linesAsVersion(int version) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file("snapshot")));
        lines.set(0, "{\"unibus_snapshot\":" + version + "}");
        if (version <= 3) {
            lines.remove(lines.size() - 1);
        }
        return lines;
    }

    @Test
    void exportAfterImportGivesTheSameBytes() throws IOException {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("SnapshotTest: random control planes with seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < Rounds.of(5); round++) {
            String name = "round-" + round;
            try (SqliteStore store = SqliteStore.open(file(name + ".db"), HangLimit.DURATION)) {
                ControlPlanes.fillAtRandom(store, random, random.nextInt(200));
            }
            export(name + ".db", name);
            Comparison first = importInto(name + "-copy.db", name);
            assertThat(first.isConflict()).isFalse();
            assertThat(first.missing()).isEqualTo(records(name));
            export(name + "-copy.db", name + "-copy");
            assertThat(file(name + "-copy")).hasSameBinaryContentAs(file(name));
            assertThat(importInto(name + "-copy.db", name).isEqual()).isTrue();
        }
    }

    @Test
    void backupIsPrivateAndHoldsTheSame() throws IOException {
        fill("source.db");
        Path backup = SqliteBackup.take(file("source.db"), StoreFixtures.NOW, HangLimit.DURATION);
        assertThat(backup.getFileName()).hasToString("source.db.backup-20261121T085000.123Z");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
        export("source.db", "one");
        export(backup.getFileName().toString(), "other");
        assertThat(file("one")).hasSameBinaryContentAs(file("other"));
        assertThatThrownBy(() -> SqliteBackup.take(file("source.db"), StoreFixtures.NOW, HangLimit.DURATION))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("exists already");
        assertThat(names()).hasSize(4);
    }

    @Test
    void snapshotIsConsistentAndMayBlockWrites() {
        fill("source.db");
        try (SqliteStore store = SqliteStore.open(file("source.db"), Duration.ofMillis(50))) {
            try (SqliteSnapshotSource snapshot = SqliteSnapshotSource.open(file("source.db"), HangLimit.DURATION)) {
                done(store.addUser(member(endpoint(100))));
                assertThat(SnapshotManifest.of(snapshot, ProgressListener.NONE, ProgressListener.Step.VERIFY)
                                .part(SnapshotSection.USERS))
                        .extracting(SnapshotManifest.Part::count)
                        .isEqualTo(3L);
            }
            try (SqliteSnapshotSource snapshot =
                    SqliteSnapshotSource.openHoldingWrites(file("source.db"), HangLimit.DURATION, () -> {})) {
                assertThatThrownBy(() -> store.addUser(member(endpoint(101))))
                        .hasMessageContaining("Nothing was written");
                assertThat(snapshot.count()).isEqualTo(23);
            }
            done(store.addUser(member(endpoint(101))));
        }
    }

    @Test
    void importChangesNothingWhereARecordDiffersOrIsExtra() {
        fill("source.db");
        export("source.db", "snapshot");
        try (SqliteStore store = SqliteStore.open(file("target.db"), HangLimit.DURATION)) {
            done(store.addUser(admin(endpoint(2)))); // a member in the snapshot
            done(store.addUser(admin(endpoint(7))));
            done(store.createRoom(encryptedRoom(new RoomId("other"), endpoint(7))));
        }
        export("target.db", "before");
        Comparison comparison = importInto("target.db", "snapshot");
        assertThat(comparison.differing()).isEqualTo(1);
        assertThat(comparison.extra()).isEqualTo(4);
        assertThat(comparison.missing()).isEqualTo(21);
        assertThat(comparison.conflicts())
                .contains("different in the target: user " + endpoint(2), "only in the target: room other");
        export("target.db", "after");
        assertThat(file("after")).hasSameBinaryContentAs(file("before"));
    }

    @Test
    void exportNeverReplacesAFile() throws IOException {
        fill("source.db");
        Files.writeString(file("snapshot"), "mine");
        assertThatThrownBy(() -> export("source.db", "snapshot"))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("exists already and was left as it is");
        assertThat(file("snapshot")).hasContent("mine");
        assertThatThrownBy(() -> export("source.db", "nowhere/snapshot"))
                .hasMessageContaining("that this user can see");
        assertThat(names()).hasSize(2);
    }

    @Test
    void fileThatIsNotAStoreIsRefusedAndNotChanged() throws IOException {
        assertUnusable("missing.db", "there is no such file");
        assertUnusable("", "it is a directory");
        Files.createFile(file("empty.db"));
        assertUnusable("empty.db", "it holds no store");
        Files.writeString(
                file("text.db"), "this is not a database, although it is long enough to look like one".repeat(20));
        assertUnusable("text.db", "it is not a SQLite database");
        assertThat(names()).containsExactlyInAnyOrder("empty.db", "text.db");
        assertThat(file("empty.db")).isEmptyFile();
    }

    @Test
    void everyTruncationIsNoticed() throws IOException {
        fill("source.db");
        export("source.db", "snapshot");
        byte[] whole = Files.readAllBytes(file("snapshot"));
        for (int length = 0; length < whole.length; length += 13) {
            assertRefused(Arrays.copyOf(whole, length), "");
        }
        List<String> lines = Files.readAllLines(file("snapshot"));
        assertRefused(bytes(lines.subList(0, 10)), "line 11: the file ends without its manifest: it is truncated");
        assertRefused(Arrays.copyOf(whole, whole.length - 10), "line 25: the file ends in the middle of a line");
        assertRefused(new byte[0], "line 1: the file is empty");
    }

    @Test
    void everyChangeOfAByteIsNoticed() throws IOException {
        fill("source.db");
        export("source.db", "snapshot");
        byte[] whole = Files.readAllBytes(file("snapshot"));
        Random random = new Random(7);
        for (int i = 0; i < 200; i++) {
            byte[] changed = whole.clone();
            changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
            assertRefused(changed, "");
        }
    }

    @Test
    void changedLinesAreNamed() throws IOException {
        assertEdited(lines -> lines.remove(3), "line 23: the manifest counts 3 users and the file has 2");
        assertEdited(lines -> lines.add(2, lines.get(1)), "line 3: user " + endpoint(1) + " does not come after");
        assertEdited(lines -> lines.add(lines.remove(2)), "line 23: the manifest counts 3 users");
        assertEdited(
                lines -> lines.set(1, lines.get(1).replace("admin-", "other-")),
                "line 24: the digest of the users is ");
        assertEdited(lines -> lines.set(1, lines.get(1) + " "), "line 2: malformed snapshot: the line is not in the");
        assertEdited(
                lines -> lines.set(1, lines.get(1).replace("admin\",", "queen\",")),
                "line 2: malformed role: it must be");
        assertEdited(
                lines -> lines.set(1, lines.get(1).replaceAll("\\.123Z", ".1231Z")),
                "line 2: malformed snapshot: the time 2026-11-21T08:50:00.123100Z is finer than a millisecond");
        assertEdited(
                lines -> lines.set(1, lines.get(1).replaceAll("2026-11-21T", "+999999999-11-21T")),
                "field user.created_at must be a time like");
        assertEdited(
                lines -> lines.set(0, "{\"unibus_snapshot\":10}"),
                "line 1: the snapshot has version 10, but this unibus can read versions 1 to 9");
        assertEdited(lines -> lines.set(0, "{\"unibus_snapshot\":0}"), "line 1: the snapshot has version 0");
        assertEdited(lines -> lines.set(0, "{\"what\":1}"), "line 1: the file is not a snapshot of unibus");
        assertEdited(lines -> lines.add("{}"), "line 26: there is more after the manifest");
        assertEdited(lines -> lines.add(4, "x".repeat(600_000)), "line 5: the line is longer than");
        assertEdited(lines -> lines.add(4, "{\"thing\":{}}"), "line 5: the line is neither a record nor a manifest");
    }

    @Test
    void inconsistentRecordsAreNamed() {
        SnapshotSource source = open("source.db");
        Integrity.require(source);
        Without.assertNamed(
                source, "room team", "member " + endpoint(1) + " of room team exists, but its room does not");
        Without.assertNamed(
                source,
                "member " + endpoint(1) + " of room team",
                "room team names " + endpoint(1) + " as its owner, but that endpoint is not an owner");
        Without.assertNamed(
                source,
                "sealed key of room team, epoch 2, for " + endpoint(4),
                "member " + endpoint(4) + " of room team has no sealed key of the room's epoch 2");
        Without.assertNamed(
                source,
                "sealed key of room team, epoch 2, for " + endpoint(1),
                "member " + endpoint(1) + " of room team");
        source.close();
    }

    @Test
    void brokenChainsAreNamed() {
        SnapshotSource source = open("source.db");
        Without.assertNamed(source, "link 1 of room team", "link 1 is missing before link 2 of room team");
        Without.assertNamed(source, "link 3 of room team", "link 3 is missing before link 4 of room team");
        Without.assertNamed(source, "link 5 of room team", "room team names 5 ");
        source.close();
    }

    @Test
    void headThatDiffersFromTheLastLinkIsNamed() throws SQLException {
        fill("source.db");
        sql("source.db", "UPDATE rooms SET head_hash = zeroblob(32) WHERE room_id = 'team'");
        assertNoControlPlane(
                "source.db", "room team names 5 " + "0".repeat(64) + " as its head, but its last link is 5 ");
        sql("source.db", "UPDATE rooms SET head_hash = NULL, head_number = NULL WHERE room_id = 'team'");
        assertNoControlPlane("source.db", "room team names no link as its head, but its last link is 5 ");
        sql("source.db", "DELETE FROM links");
        try (SqliteSnapshotSource snapshot = SqliteSnapshotSource.open(file("source.db"), HangLimit.DURATION)) {
            Integrity.require(snapshot);
        }
    }

    @Test
    void existingRoomWithATombstoneIsNamed() throws SQLException {
        fill("source.db");
        sql("source.db", "INSERT INTO deleted_rooms (room_id, deleted_at) VALUES ('team', 1)");
        assertNoControlPlane("source.db", "room team is also among the deleted rooms");
    }

    @Test
    void linkThatDoesNotFollowTheOneBeforeIsNamed() throws SQLException {
        fill("source.db");
        try (SqliteStore store = SqliteStore.open(file("other.db"), HangLimit.DURATION)) {
            RoomState room = done(store.createRoom(linked(encryptedRoom(new RoomId("team"), endpoint(1)))));
            room = store.commit(linked(invitation(room, endpoint(9), MemberRole.MEMBER, StoreFixtures.NOW)))
                    .orElseThrow();
            assertThat(room.head().orElseThrow().number()).isEqualTo(2);
        }
        sql(
                "source.db",
                "ATTACH '" + file("other.db") + "' AS other",
                "DELETE FROM links WHERE number = 2",
                "INSERT INTO links SELECT * FROM other.links WHERE number = 2");
        assertNoControlPlane("source.db", "link 3 of room team does not have the hash of the previous link");
    }

    private void assertNoControlPlane(String name, String reason) {
        try (SqliteSnapshotSource snapshot = SqliteSnapshotSource.open(file(name), HangLimit.DURATION)) {
            assertThatThrownBy(() -> Integrity.require(snapshot))
                    .isInstanceOf(SnapshotException.class)
                    .hasMessageContaining(reason);
        }
    }

    private void sql(String name, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file(name));
                Statement statement = connection.createStatement()) {
            for (String text : statements) {
                statement.execute(text);
            }
        }
    }

    @Test
    void snapshotOfAnEarlierBuildIsRead() throws IOException {
        try (SqliteStore store = SqliteStore.open(file("source.db"), HangLimit.DURATION)) {
            done(store.addUser(admin(endpoint(1))));
            done(store.createRoom(encryptedRoom(new RoomId("room"), endpoint(1))));
        }
        export("source.db", "snapshot");
        List<String> lines = linesAsVersion(1);
        int last = lines.size() - 1;
        lines.set(last, lines.get(last).replaceFirst(",\"links\":\\{[^}]*\\},\"deleted_rooms\":\\{[^}]*\\}", ""));
        Files.write(file("earlier"), bytes(lines));
        assertThat(importInto("target.db", "earlier").missing()).isEqualTo(4);
        export("target.db", "after");
        assertThat(file("after")).hasSameBinaryContentAs(file("snapshot"));
        assertThat(importInto("target.db", "earlier").isEqual()).isTrue();
    }

    @Test
    void snapshotOfAnEarlierVersionHasNoLinks() throws IOException {
        assertEdited(
                lines -> lines.set(0, "{\"unibus_snapshot\":1}"),
                "line 18: the line is neither a record nor a manifest");
        fill("chained.db");
        export("chained.db", "chained");
        List<String> lines = new ArrayList<>(Files.readAllLines(file("chained")));
        lines.subList(17, 22).clear();
        assertRefused(bytes(lines), "line 19: the manifest counts 5 links and the file has 0");
    }

    @Test
    void linkWithTheKeyOfAnotherIsRefused() throws IOException {
        assertEdited(
                lines -> lines.set(18, lines.get(18).replace("\"number\":2", "\"number\":3")),
                "line 19: malformed snapshot: the link is link 2 of room team, not the one that is named");
        assertEdited(
                lines -> lines.set(18, lines.get(18).replace("\"room_id\":\"team\"", "\"room_id\":\"tear\"")),
                "line 19: malformed snapshot: the link is link 2 of room team, not the one that is named");
    }

    @Test
    void longestLinkIsKept() throws IOException {
        try (SqliteStore store = SqliteStore.open(file("source.db"), HangLimit.DURATION)) {
            RoomState room = done(store.createRoom(linked(encryptedRoom(new RoomId("team"), endpoint(1)))));
            RoomChange change = linkedAtLength(rekey(room, "a", List.of(), StoreFixtures.NOW), 3_800);
            assertThat(change.link().orElseThrow().bytes().length).isGreaterThan(RoomLink.MAX_BYTES * 9 / 10);
            assertThat(store.commit(change)).isPresent();
        }
        export("source.db", "snapshot");
        assertThat(importInto("target.db", "snapshot").isConflict()).isFalse();
        export("target.db", "after");
        assertThat(file("after")).hasSameBinaryContentAs(file("snapshot"));
    }

    @Test
    void roomThatHasAnotherChainIsAConflict() {
        try (SqliteStore store = SqliteStore.open(file("source.db"), HangLimit.DURATION);
                SqliteStore target = SqliteStore.open(file("target.db"), HangLimit.DURATION)) {
            done(store.createRoom(linked(encryptedRoom(new RoomId("team"), endpoint(1)))));
            done(target.createRoom(encryptedRoom(new RoomId("team"), endpoint(1))));
        }
        export("source.db", "snapshot");
        Comparison comparison = importInto("target.db", "snapshot");
        assertThat(comparison.conflicts()).containsExactly("different in the target: room team");
        assertThat(comparison.names()).containsExactly("missing in the target: link 1 of room team");
        try (SqliteStore target = SqliteStore.open(file("target.db"), HangLimit.DURATION)) {
            assertThat(target.links(new RoomId("team"), 1, 10)).isEmpty();
        }
    }

    private SnapshotSource open(String name) {
        fill(name);
        return SqliteSnapshotSource.open(file(name), HangLimit.DURATION);
    }

    /** A source that leaves out one of its records. */
    private record Without(SnapshotSource source, String name) implements SnapshotSource {
        static void assertNamed(SnapshotSource source, String record, String reason) {
            assertThatThrownBy(() -> Integrity.require(new Without(source, record)))
                    .isInstanceOf(SnapshotException.class)
                    .hasMessageContaining(reason);
        }

        @Override
        public long count() {
            return source.count() - 1;
        }

        @Override
        public SnapshotCursor from(SnapshotSection first) {
            SnapshotCursor cursor = source.from(first);
            return new SnapshotCursor() {
                @Override
                public Optional<SnapshotRecord> next() {
                    var record = cursor.next();
                    return record.isPresent() && record.get().name().equals(name) ? cursor.next() : record;
                }

                @Override
                public void close() {
                    cursor.close();
                }
            };
        }

        @Override
        public void close() {}
    }

    private interface Edit {
        void edit(List<String> lines);
    }

    private void assertEdited(Edit edit, String reason) throws IOException {
        if (!Files.exists(file("good"))) {
            fill("good.db");
            export("good.db", "good");
        }
        List<String> lines = new ArrayList<>(Files.readAllLines(file("good")));
        edit.edit(lines);
        assertRefused(bytes(lines), reason);
    }

    private void assertRefused(byte[] content, String reason) throws IOException {
        Files.write(file("changed"), content);
        assertThatThrownBy(() -> SnapshotFile.open(file("changed"), SnapshotFile.Coding.PLAIN, ProgressListener.NONE))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining(file("changed") + ", line ")
                .hasMessageContaining(reason);
    }

    private static byte[] bytes(List<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private void assertUnusable(String name, String reason) {
        assertThatThrownBy(() -> SqliteSnapshotSource.open(file(name), HangLimit.DURATION))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining(reason);
    }

    private void fill(String name) {
        try (SqliteStore store = SqliteStore.open(file(name), HangLimit.DURATION)) {
            ControlPlanes.fillRepresentative(store);
        }
    }

    private void export(String database, String snapshot) {
        try (SqliteSnapshotSource source = SqliteSnapshotSource.open(file(database), HangLimit.DURATION)) {
            SnapshotFile.write(file(snapshot), SnapshotFile.Coding.PLAIN, source, ProgressListener.NONE);
        }
    }

    private Comparison importInto(String database, String snapshot) {
        try (SnapshotFile source = SnapshotFile.open(file(snapshot), SnapshotFile.Coding.PLAIN, ProgressListener.NONE);
                SqliteSnapshotTarget target = SqliteSnapshotTarget.open(file(database), HangLimit.DURATION)) {
            return target.importFrom(source, ProgressListener.NONE);
        }
    }

    private long records(String snapshot) throws IOException {
        return Files.readAllLines(file(snapshot)).stream()
                .skip(1)
                .takeWhile(line -> !line.startsWith("{\"manifest\""))
                .count();
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }
}
