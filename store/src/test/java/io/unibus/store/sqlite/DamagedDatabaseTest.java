package io.unibus.store.sqlite;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.add;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.invitationId;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.openRoom;
import static io.unibus.store.StoreFixtures.redeem;
import static io.unibus.store.StoreFixtures.registered;
import static io.unibus.store.StoreFixtures.rekey;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.RoomState;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages a small database that has a record of each kind.
 *
 * <p>Long variant: {@code -Dunibus.flips=20000} (bits are flipped one at a time), with {@code -Dunibus.seed}.
 */
final class DamagedDatabaseTest {
    private static final int FLIPS = Integer.getInteger("unibus.flips", 100);
    private static final long SEED = Long.getLong("unibus.seed", 1);
    private static final Endpoint OWNER = endpoint(1);
    private static final Endpoint MEMBER = endpoint(2);
    private static final Endpoint REVOKED = endpoint(3);
    private static final RoomId ROOM = new RoomId("team");
    private static final RoomId DELETED = new RoomId("gone");

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void fill() {
        file = directory.resolve("unibus.db");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            List.of(admin(OWNER), member(MEMBER), member(REVOKED), member(endpoint(4)))
                    .forEach(user -> done(store.addUser(user)));
            done(store.revokeUser(REVOKED, NOW));
            done(store.renameUser(MEMBER, new Handle("Renamed"), NOW));
            done(store.promoteUser(endpoint(4), NOW));
            RoomState room = done(store.createRoom(linked(encryptedRoom(ROOM, OWNER))));
            room = store.commit(linked(invitation(room, MEMBER, MemberRole.MEMBER, NOW)))
                    .orElseThrow();
            assertThat(store.commit(linked(rekey(room, "owner", List.of(), NOW))))
                    .isPresent();
            room = done(store.createRoom(openRoom(new RoomId("lobby"), MEMBER)));
            assertThat(store.commit(invitation(room, OWNER, MemberRole.MEMBER, NOW)))
                    .isPresent();
            store.deleteRoom(done(store.createRoom(openRoom(DELETED, OWNER))), NOW);
            add(store, registered(1, Optional.of(OWNER)));
        }
    }

    @Test
    void flippedBitGrantsNothingAndIsFoundIfItChangesAnAnswer() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        SnapshotManifest export = export();
        Set<Object> facts = facts();
        List<SnapshotRecord> records = salvage();
        int[] used = IntStream.range(0, whole.length)
                .filter(place -> whole[place] != 0)
                .toArray();
        Random random = new Random(SEED);
        int byChecksumAlone = 0;
        for (int flip = 0; flip < FLIPS; flip++) {
            byte[] bytes = whole.clone();
            int place = used[random.nextInt(used.length)];
            int bit = random.nextInt(Byte.SIZE);
            bytes[place] ^= (byte) (1 << bit);
            file = Files.write(
                    Files.createDirectory(directory.resolve("flip-" + flip)).resolve("unibus.db"), bytes);
            String which = "bit " + bit + " of byte " + place + ", seed " + SEED;

            List<String> faults = DatabaseCheck.faultsOf(file);
            Optional<SnapshotManifest> exported = unlessRefused(this::export);
            Set<Object> found = unlessRefused(this::facts).orElse(Set.of());

            assertThat(exported.orElse(export)).as(which).isEqualTo(export);
            assertThat(found).as(which).isSubsetOf(facts);
            unlessRefused(this::salvage).ifPresent(saved -> assertGrantsNoMore(saved, records, which));
            if (faults.isEmpty()) {
                assertThat(exported).as(which).isPresent();
                assertThat(found).as(which).isEqualTo(facts);
            } else if (faults.stream().allMatch(fault -> fault.endsWith("fails its checksum"))) {
                byChecksumAlone++;
            }
        }
        assertThat(byChecksumAlone).isPositive();
    }

    @Test
    void damagedUserIsRefusedAndNotMendedByAWriteWhileOthersWork() throws IOException {
        flipAllCopiesOf("Renamed");
        assertThat(DatabaseCheck.faultsOf(file))
                .containsExactly("the row " + MEMBER.nkey() + " of the table users fails its checksum");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertDamaged(() -> store.findUser(MEMBER));
            assertDamaged(() -> store.promoteUser(MEMBER, NOW));
            assertThat(store.findUser(OWNER)).contains(admin(OWNER));
            assertThat(store.findRoom(ROOM)).isPresent();
        }
        assertDamaged(this::export);
    }

    @Test
    void backupWithADamagedUserIsPartialAndItsImportKeepsThatUserOut() throws Exception {
        flipAllCopiesOf("Renamed");
        Path backup = directory.resolve("backup");
        try (SqliteSnapshotSource source = SqliteSnapshotSource.salvage(file, HangLimit.DURATION)) {
            SnapshotFile.write(backup, SnapshotFile.Coding.PLAIN, source, ProgressListener.NONE);
        }

        file = directory.resolve("imported.db");
        try (SnapshotFile source = SnapshotFile.open(backup, SnapshotFile.Coding.PLAIN, ProgressListener.NONE);
                SqliteSnapshotTarget target = SqliteSnapshotTarget.open(file, HangLimit.DURATION)) {
            assertThat(source.summary().failures())
                    .singleElement()
                    .matches(it -> it.isOfRecords() && it.reason().endsWith("saved as revoked: " + MEMBER.nkey()));
            target.importFrom(source, ProgressListener.NONE, () -> {});
        }
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertThat(store.findUser(MEMBER).map(User::isActive)).contains(false);
            assertThat(store.findUser(OWNER)).contains(admin(OWNER));
            assertThat(store.findRoom(ROOM)).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rooms", "members", "sealed_keys", "links"})
    void backupHasARoomWithDamagedRowsAsDeleted(String table) throws SQLException {
        List<SnapshotRecord> expected = salvage();
        expected.removeIf(record -> record.first().equals(ROOM.value()));
        expected.add(new SnapshotRecord.OfDeletedRoom(ROOM, Instant.EPOCH));
        sql("DROP TRIGGER IF EXISTS " + table + "_never_change");
        sql("UPDATE " + table + " SET checksum = checksum + 1 WHERE room_id = 'team'");

        assertThat(salvage()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void backupRevokesTheGuestsOfADamagedInvitationOrFailsIfItCannotTellThem() throws Exception {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            InvitationTerms terms = new InvitationTerms(
                    invitationId(2),
                    Optional.empty(),
                    Optional.of(new Handle("guest")),
                    UserRole.MEMBER,
                    1,
                    NOW.plusSeconds(1),
                    true);
            add(store, new RegisteredInvitation(terms, Optional.empty(), InvitationStatus.ACTIVE, NOW, List.of()));
            done(redeem(store, 1, OWNER));
            done(redeem(store, 2, MEMBER));
        }
        sql("UPDATE invitations SET checksum = checksum + 1");

        assertThat(salvage())
                .noneMatch(SnapshotRecord.OfInvitation.class::isInstance)
                .filteredOn(DamagedDatabaseTest::isRevocation)
                .extracting(SnapshotRecord::first)
                .containsExactlyInAnyOrder(MEMBER.nkey(), REVOKED.nkey());
        flipAllCopiesOf("redemptions");
        assertDamaged(this::salvage);
    }

    @Test
    void backupFailsIfItCannotTellWhoWasRevoked() throws IOException {
        flipAllCopiesOf(REVOKED.nkey());

        assertDamaged(this::salvage);
    }

    @Test
    void changeOfARoomThatWasReadEarlierDoesNotVouchForItsDamage() throws Exception {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            RoomState room = store.findRoom(ROOM).orElseThrow();
            sql("UPDATE rooms SET checksum = checksum + 1");
            assertDamaged(() -> store.commit(linked(rekey(room, "owner", List.of(), NOW))));
        }
    }

    @Test
    void revokedUserAndDeletedRoomWhoseKeysAreDamagedDoNotComeBack() throws IOException {
        flipAllCopiesOf(REVOKED.nkey());
        flipAllCopiesOf(DELETED.value());
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertDamaged(() -> store.addUser(member(REVOKED).renamed(new Handle("zz"), NOW)));
            assertDamaged(() -> store.createRoom(openRoom(DELETED, OWNER)));
        }
    }

    @Test
    void cutEmptiedAndMissingFilesAreFound() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        for (int length : new int[] {whole.length - 100, whole.length - 4096, 4096, 50, 0}) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(DatabaseCheck.faultsOf(file)).as("%s bytes", length).isNotEmpty();
        }
        Files.delete(file);
        assertThat(DatabaseCheck.faultsOf(file)).containsExactly("the file is missing");
        assertThat(file).doesNotExist();
    }

    @Test
    void everyRowHasAChecksumAlsoAfterAnUpgradeAndAnImport() throws SQLException {
        SnapshotManifest export = export();
        assertWholeWithChecksums();

        EarlierSchema.takeBackToTheEighth(file);
        assertThat(DatabaseCheck.faultsOf(file)).isEmpty();
        assertThat(export()).isEqualTo(export);
        SqliteStore.open(file, HangLimit.DURATION).close();
        assertWholeWithChecksums();

        Path copy = directory.resolve("imported.db");
        try (SqliteSnapshotSource source = SqliteSnapshotSource.open(file, HangLimit.DURATION);
                SqliteSnapshotTarget target = SqliteSnapshotTarget.open(copy, HangLimit.DURATION)) {
            target.importFrom(source, ProgressListener.NONE, () -> {});
        }
        file = SqliteBackup.take(copy, NOW, HangLimit.DURATION);
        assertWholeWithChecksums();
        assertThat(export()).isEqualTo(export);
    }

    @Test
    void damagedVersionHidesNoTableAndRenewsNoChecksum() throws Exception {
        SnapshotManifest export = export();
        sql("PRAGMA user_version = 1");
        assertThat(export()).isEqualTo(export);
        flipAllCopiesOf("Renamed");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertDamaged(() -> store.findUser(MEMBER));
        }
    }

    @Test
    void checksumOfAStoredRowStaysTheSame() throws SQLException {
        sql("INSERT INTO deleted_rooms (room_id, deleted_at, checksum) VALUES ('old', 7, 3603691978)");
        assertThat(DatabaseCheck.faultsOf(file)).isEmpty();
    }

    @Test
    void rowsThatAnotherProgramWritesAreNoDamage() throws SQLException {
        sql("UPDATE users SET status = 'revoked' WHERE role = 'member'");
        sql("INSERT INTO deleted_rooms (room_id, deleted_at) VALUES ('old', 7)");
        assertThat(DatabaseCheck.faultsOf(file)).isEmpty();
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertThat(store.findUser(MEMBER).map(User::isActive)).contains(false);
        }
    }

    @Test
    void checkFindsNothingUnderWritesOrInTheFilesOfAKilledNodeAndChangesNothing() throws IOException {
        Path killed = Files.createDirectory(directory.resolve("killed")).resolve("unibus.db");
        Path log = killed.resolveSibling("unibus.db-wal");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            CompletableFuture<Void> writes = CompletableFuture.runAsync(() ->
                    IntStream.range(10, 60).forEach(user -> done(store.addUser(member(endpoint(user))))));
            do {
                assertThat(DatabaseCheck.faultsOf(file)).isEmpty();
            } while (!writes.isDone());
            writes.join();
            Files.copy(file, killed);
            Files.copy(file.resolveSibling("unibus.db-wal"), log);
        }
        byte[] database = Files.readAllBytes(killed);
        byte[] written = Files.readAllBytes(log);

        assertThat(DatabaseCheck.faultsOf(killed)).isEmpty();
        assertThat(DatabaseCheck.faultsOf(file)).isEmpty();

        assertThat(killed).hasBinaryContent(database);
        assertThat(log).isNotEmptyFile().hasBinaryContent(written);
        assertThat(file.resolveSibling("unibus.db-wal")).doesNotExist();
    }

    @Test
    void checkStopsWhenItsThreadIsInterrupted() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> DatabaseCheck.faultsOf(file))
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    /** Returns all that the store affirms. What it refuses to answer is left out. */
    private Set<Object> facts() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            List<Supplier<List<?>>> reads = new ArrayList<>();
            for (Endpoint user : List.of(OWNER, MEMBER, REVOKED)) {
                reads.add(() -> store.findUser(user).stream().toList());
                reads.add(() -> store.roomsOf(user).stream()
                        .map(room -> List.of(user, room))
                        .toList());
                reads.add(() -> store.findKey(ROOM, Epoch.FIRST, user).stream().toList());
            }
            reads.add(() -> store.findRoom(ROOM).stream()
                    .map(room -> List.of(room.room(), room.head()))
                    .toList());
            reads.add(() -> store.findRoom(ROOM).stream()
                    .flatMap(room -> room.members().values().stream())
                    .toList());
            reads.add(() -> store.links(ROOM, 1, 10));
            reads.add(() -> store.findInvitation(invitationId(1)).stream().toList());
            reads.add(() -> List.of("has an admin: " + store.hasAdmin()));
            Set<Object> facts = new HashSet<>();
            reads.forEach(read -> unlessRefused(read).ifPresent(facts::addAll));
            List<Supplier<Outcome<?>>> forbidden = List.of(
                    () -> store.addUser(member(REVOKED).renamed(new Handle("zz"), NOW)),
                    () -> store.createRoom(openRoom(DELETED, OWNER)));
            forbidden.forEach(write ->
                    unlessRefused(write).filter(Outcome.Done.class::isInstance).ifPresent(facts::add));
            return facts;
        }
    }

    private static <T> Optional<T> unlessRefused(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (StoreException e) {
            return Optional.empty();
        }
    }

    private SnapshotManifest export() {
        try (SqliteSnapshotSource source = SqliteSnapshotSource.open(file, HangLimit.DURATION)) {
            return SnapshotManifest.of(source, ProgressListener.NONE, ProgressListener.Step.CHECK_SOURCE);
        }
    }

    private List<SnapshotRecord> salvage() {
        try (SqliteSnapshotSource source = SqliteSnapshotSource.salvage(file, HangLimit.DURATION);
                SnapshotCursor cursor = source.all()) {
            List<SnapshotRecord> records = new ArrayList<>();
            for (var record = cursor.next(); record.isPresent(); record = cursor.next()) {
                records.add(record.get());
            }
            Integrity.require(source);
            return records;
        }
    }

    private static void assertGrantsNoMore(List<SnapshotRecord> saved, List<SnapshotRecord> whole, String which) {
        assertThat(saved)
                .as(which)
                .isSortedAccordingTo(SnapshotRecord.BY_KEY)
                .anyMatch(record -> isRevocation(record) && record.first().equals(REVOKED.nkey()))
                .filteredOn(record -> !isRevocation(record) && !(record instanceof SnapshotRecord.OfDeletedRoom))
                .isSubsetOf(whole);
    }

    private static boolean isRevocation(SnapshotRecord record) {
        return record instanceof SnapshotRecord.OfUser user && !user.user().isActive();
    }

    private static void assertDamaged(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContainingAll("it is damaged", "fails its checksum", "restore the file from a backup");
    }

    private void assertWholeWithChecksums() throws SQLException {
        assertThat(DatabaseCheck.faultsOf(file)).isEmpty();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (RecordTable table : RecordTable.values()) {
                try (ResultSet counts =
                        statement.executeQuery("SELECT count(*), count(checksum) FROM " + table.table())) {
                    assertThat(counts.getLong(2)).as(table.table()).isPositive().isEqualTo(counts.getLong(1));
                }
            }
        }
    }

    /** Flips the lowest bit in the last character of a text, wherever the file has it. */
    private void flipAllCopiesOf(String text) throws IOException {
        int last = text.length() - 1;
        String flipped = text.substring(0, last) + (char) (text.charAt(last) ^ 1);
        Files.writeString(file, Files.readString(file, ISO_8859_1).replace(text, flipped), ISO_8859_1);
    }

    private void sql(String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }
}
