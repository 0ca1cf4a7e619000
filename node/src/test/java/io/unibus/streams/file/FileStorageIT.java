package io.unibus.streams.file;

import static io.unibus.streams.file.TestFiles.HELD;
import static io.unibus.streams.file.TestFiles.WEEK;
import static io.unibus.streams.file.TestFiles.assertRefused;
import static io.unibus.streams.file.TestFiles.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.embeddednats.StoreSize;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.ChunkRange;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.store.Outcome;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.streams.history.queue.TestQueue;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the routes, the limits and the freeing of files on a complete node. A second sweep runs at made-up times. */
final class FileStorageIT {
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final Identity BOB = Identity.generate(new SecureRandom());

    private static Path directory;
    private static TestNode node;
    private static HistoryAccount account;
    private static Store store;
    private static FileStreams storage;
    private static Rooms rooms;

    private FileSweep sweep;
    private TestQueue queue;
    private TestFiles alice;
    private TestFiles bob;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        directory = temporary;
        node = TestNode.start(
                directory, Map.of(NodeOption.FILE_MAX_BYTES, "30M", NodeOption.USER_MAX_FILE_BYTES, "20M"));
        account = TestQueue.logIn(node, directory);
        store = NodeStore.open(directory, HangLimit.DURATION);
        storage = new FileStreams(account, System::nanoTime, HangLimit.DURATION);
        rooms = new Rooms(node.client(ALICE), ALICE);
        TestFiles none = new TestFiles(
                node.client(ALICE),
                rooms.create(Optional.empty(), RoomPolicy.DEFAULT).roomId());
        assertThat(none.list("").files()).isEmpty();
        assertRefused("file-not-found", () -> none.status(1));
        assertRefused("room-not-a-queue", () -> none.reserve(1, 1, HELD));
        assertThat(storage.exists()).as("streams before the first file").isFalse();
    }

    @BeforeEach
    void createRoom() {
        RoomId room = rooms.create(Optional.empty(), RoomPolicy.DEFAULT.withQueue(TestQueue.POLICY))
                .roomId();
        rooms.invite(room, BOB.endpoint(), MemberRole.MEMBER);
        sweep = new FileSweep(store, storage, new FileIndex(System::nanoTime), System::nanoTime);
        queue = new TestQueue(account, room);
        alice = new TestFiles(node.client(ALICE), room);
        bob = new TestFiles(node.client(BOB), room);
    }

    @AfterEach
    void deletedRoomLeavesNothing() {
        node.client(ALICE).deleteRoom(alice.room());
        TestQueue.await("the deletion is seen", () -> store.isDeleted(alice.room()));
        sweepAfter(Duration.ZERO);
        sweepAfter(Duration.ofDays(1_000));
        List<String> left = new ArrayList<>();
        storage.records().list(">", Freshness.CONFIRMED, left::add);
        assertThat(left).isEmpty();
        assertThat(storedChunks()).isEmpty();
    }

    @AfterAll
    static void stop() {
        store.close();
        account.close();
        node.close();
    }

    private void sweepAfter(Duration time) {
        sweep.run(Instant.now().plus(time));
    }

    private static List<String> storedChunks() {
        List<String> keys = new ArrayList<>();
        new KeyedStream(
                        new JetStreamClient(account, System::nanoTime),
                        StreamNames.FILE_CHUNKS,
                        "_FILE_CHUNKS.",
                        () -> HangLimit.DURATION)
                .list(">", Freshness.CONFIRMED, keys::add);
        return keys;
    }

    @Test
    void uploadResumesAndAppearsOnlyWhenComplete() {
        alice.reserve(1, 4, WEEK);
        alice.write(1, 1);
        assertThat(alice.reserve(1, 4, WEEK).missing()).containsExactly(new ChunkRange(0, 0), new ChunkRange(2, 3));
        assertRefused("file-incomplete", () -> alice.complete(1));
        assertRefused("file-incomplete", () -> bob.read(1, 1));
        assertThat(bob.list("").files()).isEmpty();

        alice.put(1, 4, WEEK);
        alice.put(1, 4, WEEK);

        bob.assertWhole(1);
        assertThat(bob.list("").files()).containsExactly(alice.status(1));
    }

    @Test
    void storedFileCannotBeChanged() {
        alice.put(1, 1, WEEK);
        assertRefused("file-conflict", () -> alice.send("PUT", "/" + id(1) + "/chunks/0", new byte[1]));
        assertRefused("file-conflict", () -> alice.reserve(1, 2, WEEK));
        assertRefused("file-conflict", () -> bob.reserve(1, 1, WEEK));
        assertRefused("file-conflict", () -> alice.attach(1, 1));
        assertRefused("file-sender-only", () -> bob.write(1, 0));
        assertRefused("file-sender-only", () -> bob.complete(1));
        assertRefused("file-sender-only", () -> bob.delete(1));
        alice.send("POST", "/" + id(1) + "/complete", JsonWriter.object(SealedDescriptor.of(new byte[1])::writeFields));
        bob.assertWhole(1);
    }

    @Test
    void nothingIsStoredBeyondTheReservation() {
        alice.reserve(1, 2, WEEK);
        assertRefused("malformed-file", () -> alice.write(1, 2));
        assertRefused("malformed-file", () -> alice.write(1, -1));
        assertRefused(
                "malformed-file",
                () -> alice.send("PUT", "/" + id(1) + "/chunks/0", new byte[FileReservation.CHUNK_BYTES + 1]));
        assertRefused("malformed-file", () -> alice.send("GET", "/*", new byte[0]));
        assertRefused("file-not-found", () -> alice.write(2, 0));
        assertThat(storedChunks()).isEmpty();
    }

    @Test
    void outsiderAndRemovedMemberGetNoChunk() {
        bob.put(1, 1, WEEK);
        rooms.remove(bob.room(), BOB.endpoint());
        for (TestFiles other :
                List.of(bob, new TestFiles(node.client(Identity.generate(new SecureRandom())), bob.room()))) {
            assertRefused("room-not-found", () -> other.read(1, 0));
            assertRefused("room-not-found", () -> other.status(1));
            assertRefused("room-not-found", () -> other.list(""));
            assertRefused("room-not-found", () -> other.delete(1));
            assertRefused("room-not-found", () -> other.reserve(2, 1, WEEK));
        }
        RoomId own = new Rooms(bob.client(), BOB)
                .create(Optional.empty(), RoomPolicy.DEFAULT)
                .roomId();
        assertRefused("file-not-found", () -> new TestFiles(bob.client(), own).read(1, 0));
        alice.assertWhole(1);
    }

    @Test
    void listHasPagesAndNoHeldFile() {
        IntStream.rangeClosed(1, 4).forEach(file -> alice.put(file, 0, file == 2 ? HELD : WEEK));
        FilePage first = bob.list("?limit=2");
        assertThat(first.files()).extracting(FileStatus::id).containsExactly(id(1), id(3));
        assertThat(bob.list("?after=" + first.next().orElseThrow()))
                .isEqualTo(new FilePage(List.of(bob.status(4)), Optional.empty()));
    }

    @Test
    void listOfAllHasHeldFilesAndUploads() {
        alice.put(1, 0, HELD);
        alice.reserve(2, 1, WEEK);
        alice.put(3, 0, WEEK);
        alice.delete(3);

        assertThat(bob.list("?all=true").files()).containsExactly(bob.status(1), bob.status(2));
        assertRefused("malformed-file", () -> bob.list("?all=some"));
    }

    @Test
    void newJobsLeaveSpaceForResults() {
        byte[] content =
                JsonWriter.object(new FileReservation(35L * FileReservation.CHUNK_BYTES, 35, HELD)::writeFields);
        bob.send("PUT", "/" + id(1) + "?new_job=true", content);

        assertThatThrownBy(() -> bob.send("PUT", "/" + id(2) + "?new_job=true", content))
                .hasMessageContainingAll("kept for the results", bob.room().value())
                .hasMessageNotContaining(FileReservation.NEVER_FITS);
        assertThat(bob.reserve(2, 45, HELD).missing()).hasSize(1);
        assertThatThrownBy(() -> bob.reserve(3, 81, HELD)).hasMessageContaining(FileReservation.NEVER_FITS);
    }

    @Test
    void fullBudgetStopsOnlyNewFilesAndDeletionFreesTheDisk() {
        assertThatThrownBy(() -> bob.reserve(1, 81, WEEK)).hasMessageContaining("--user-max-file-bytes");
        bob.put(1, 80, WEEK);
        alice.reserve(2, 40, WEEK);
        assertThatThrownBy(() -> alice.reserve(3, 1, WEEK)).hasMessageContaining("--file-max-bytes");
        assertThat(alice.reserve(2, 40, WEEK).missing()).hasSize(1);
        assertThat(queue.append(1, 100)).isOne();
        rooms.create(Optional.empty(), RoomPolicy.DEFAULT);
        bob.assertWhole(1);

        alice.delete(1);

        assertRefused("file-not-found", () -> bob.read(1, 0));
        sweepAfter(Duration.ZERO);
        TestQueue.await(
                "the disk is free",
                () -> StoreSize.of(Optional.of(directory.resolve("jetstream"))).bytes() < 2 << 20);
        assertThat(bob.reserve(1, 80, WEEK).missing()).containsExactly(new ChunkRange(0, 79));
    }

    @Test
    void nodeThatMissedAPurgeAdmitsTheNextFileAtOnce() {
        long bytes = FileReservation.PLAIN_BYTES;
        FileBudget budget = new FileBudget(
                storage,
                new FileIndex(System::nanoTime),
                new FileLimits(bytes, OptionalLong.empty(), "", ""),
                () -> bytes,
                FileCluster.STANDALONE);
        FileRecord next = FileRecord.reserved(
                new FileKey(alice.room(), id(2)), BOB.endpoint(), new FileReservation(1, 1, WEEK), Instant.now(), 0);
        Supplier<Outcome<FileRecord>> reservation =
                () -> budget.reserveWithin(next, false, false, () -> Outcome.done(next));
        alice.put(1, 1, WEEK);
        try (ExportHold hold = ExportHold.take(storage, InstantSource.system())) {
            alice.delete(1);
            assertThatThrownBy(reservation::get).isInstanceOf(FilesUnavailableException.class);
            assertThat(hold.hasLapsed()).isFalse();
        }

        sweepAfter(Duration.ZERO);
        sweepAfter(Duration.ofHours(1));

        assertThat(reservation.get()).isEqualTo(Outcome.done(next));
    }

    @Test
    void onlyAnOwnStalledUploadGivesWayToANewOne() {
        bob.reserveWithIndex(1, 20, WEEK);
        alice.reserve(2, 38, WEEK);
        alice.reserveWithIndex(3, 20, WEEK);
        alice.reserveWithIndex(4, 20, WEEK);
        alice.write(3, 0);
        try (UnibusClient client =
                UnibusClient.builder(node.http()).identity(ALICE).stateless().connect()) {
            RoomFiles files = client.room(alice.room()).files();

            assertThatThrownBy(() -> files.put(FileUpload.of("other", new byte[6 << 20])))
                    .hasMessageContaining("are taken");
            StoredFile again = files.put(FileUpload.of("again", new byte[5 << 20]));

            assertThat(files.listAll())
                    .extracting(StoredFile::id)
                    .hasSize(4)
                    .contains(id(1).hex(), id(2).hex(), again.id());
        }
    }

    @Test
    void uploadThatMovesKeepsItsSpace() {
        alice.reserveWithIndex(1, 76, WEEK);
        try (UnibusClient client =
                UnibusClient.builder(node.http()).identity(ALICE).stateless().connect()) {
            RoomFiles files = client.room(alice.room()).files();
            CompletableFuture<StoredFile> second =
                    CompletableFuture.supplyAsync(() -> files.put(FileUpload.of("second", new byte[19 << 20])));
            AtomicInteger chunk = new AtomicInteger();

            Polling.everyMillis(1_000).await("the refusal", () -> {
                alice.write(1, chunk.getAndIncrement());
                return second.isDone();
            });

            assertThatThrownBy(second::join)
                    .cause()
                    .isInstanceOf(ProblemException.class)
                    .hasMessageContaining("are taken");
            assertThat(alice.status(1).missing()).hasSize(1);
        }
    }

    @Test
    void abandonedUploadAndExpiredFileAreFreed() {
        alice.put(1, 1, WEEK);
        alice.reserve(2, 2, WEEK);
        alice.write(2, 0);
        sweepAfter(Duration.ofHours(23));
        assertThat(storedChunks()).hasSize(2);
        sweepAfter(Duration.ofHours(25));
        assertThat(storedChunks()).hasSize(1);
        alice.assertWhole(1);
        sweepAfter(Duration.ofDays(7));
        assertThat(storedChunks()).isEmpty();
    }

    @Test
    void fileThatTheSweepSparesAfterItsExpiryCanBeListedAndDeleted() {
        alice.put(1, 1, WEEK);
        FileIndex index = new FileIndex(System::nanoTime);
        FileBudget budget = new FileBudget(
                storage, index, new FileLimits(1, OptionalLong.empty(), "", ""), () -> 1, FileCluster.STANDALONE);
        TestQueue.await("the room is seen", () -> store.findRoom(alice.room()).isPresent());
        RoomState room = store.findRoom(alice.room()).orElseThrow();
        MemberFiles later = new MemberFiles(
                storage,
                index,
                budget,
                () -> {},
                room.room(),
                room.member(ALICE.endpoint()).orElseThrow(),
                MemberRights.ALL,
                Instant.now().plus(Duration.ofDays(8)));

        assertThat(later.list(Optional.empty(), 1, false).files()).isEmpty();
        assertThat(later.list(Optional.empty(), 1, true).files()).containsExactly(alice.status(1));
        assertThat(later.delete(id(1))).isEqualTo(Outcome.done(id(1)));
        assertThat(alice.list("?all=true").files()).isEmpty();
    }

    private void checkpoint(long position, int... files) {
        CheckpointManifest bare = queue.manifest(position, List.of());
        queue.over(node, ALICE)
                .store(
                        new CheckpointManifest(
                                position,
                                bare.frameDigest(),
                                bare.stateDigest(),
                                List.of(),
                                IntStream.of(files)
                                        .mapToObj(file -> id(file).hex())
                                        .toList()),
                        new byte[1]);
    }

    @Test
    void heldFileGoesOnlyWhenNoNewestCheckpointHasListedItForTheGrace() {
        IntStream.rangeClosed(1, 4).forEach(file -> alice.put(file, 1, HELD));
        IntStream.rangeClosed(1, 4).forEach(file -> alice.attach(file, 1));
        checkpoint(queue.append(2, 100), 1);
        sweepAfter(Duration.ZERO);
        checkpoint(2, 2);
        alice.attach(3, 3);
        alice.attach(3, 1);
        sweepAfter(Duration.ofMinutes(3));
        bob.assertWhole(4);

        sweepAfter(HeldFileSweep.GRACE);

        assertRefused("file-not-found", () -> alice.attach(4, 3));
        sweepAfter(Duration.ofDays(400));
        IntStream.rangeClosed(1, 3).forEach(bob::assertWhole);
    }

    @Test
    void realQueueFreesTheFileOfAForgottenJobAndKeepsTheOthers() {
        try (UnibusClient client =
                UnibusClient.builder(node.http()).identity(ALICE).stateless().connect()) {
            BusRoom room = client.room(alice.room());
            byte[] content = TestQueue.bytes(1, JobRequest.MAX_BYTES + 1);
            List<JobHandle> jobs = room.jobs()
                    .submitAll(Stream.of("fail", "fail", "wait")
                            .map(service -> JobRequest.to(service)
                                    .bytes(MessageType.BYTES, content)
                                    .attempts(1))
                            .toList());
            List<String> files = jobs.stream()
                    .map(job -> job.request().orElseThrow().content().fileId().orElseThrow())
                    .toList();
            room.jobs().work("fail", job -> {
                throw new CallException("refused", "on purpose");
            });
            jobs.subList(0, 2)
                    .forEach(job -> assertThatThrownBy(() -> job.await(HangLimit.DURATION))
                            .hasFieldOrPropertyWithValue("code", "refused"));
            assertThat(jobs.get(0).forget()).isTrue();
            files.forEach(id -> TestQueue.await(
                    "the file is attached",
                    () -> storage.find(new FileKey(room.id(), new FileId(id)), Freshness.CONFIRMED)
                                    .orElseThrow()
                                    .attached()
                            > 0));

            causeCheckpoint(room);
            sweepAfter(Duration.ZERO);
            sweepAfter(Duration.ofDays(400));

            assertRefused("file-not-found", () -> room.files().find(files.get(0)));
            jobs.subList(1, 3)
                    .forEach(job -> assertThat(
                                    job.request().orElseThrow().content().bytes())
                            .isEqualTo(content));
        }
    }

    private static void causeCheckpoint(BusRoom room) {
        QueueStream stream = storage.queue(room.id());
        long head = stream.log().range().last();
        TestQueue.await("there is a newer checkpoint", () -> {
            room.jobs()
                    .submit(JobRequest.to("filler").bytes(MessageType.BYTES, new byte[32 << 10]))
                    .cancel();
            return stream.catalog().newest() > head;
        });
    }

    @Test
    void fileOfASenderThatDiedIsAttachedAtTheHead() {
        alice.put(1, 1, HELD);
        checkpoint(queue.append(2, 100) - 1);
        IntStream.rangeClosed(0, 3).forEach(hours -> sweepAfter(Duration.ofHours(hours)));
        bob.assertWhole(1);
        checkpoint(2);
        IntStream.rangeClosed(4, 5).forEach(hours -> sweepAfter(Duration.ofHours(hours)));
        assertThat(storedChunks()).isEmpty();
    }

    @Test
    void nothingIsFreedDuringAnExport() {
        alice.put(1, 1, HELD);
        alice.put(2, 1, WEEK);
        alice.attach(1, 1);
        checkpoint(queue.append(1, 100));
        sweepAfter(HeldFileSweep.GRACE.negated());
        try (ExportHold hold = ExportHold.take(storage, InstantSource.system())) {
            alice.delete(2);
            sweepAfter(Duration.ZERO);
            bob.assertWhole(1);
            assertThat(storedChunks()).hasSize(2);
            assertThat(hold.hasLapsed()).isFalse();
        }
        sweepAfter(Duration.ofMinutes(1));
        assertThat(storedChunks()).isEmpty();
    }

    @Test
    void holdOfAnExportLapsesOnlyByTheKeepersMonotonicClock() {
        alice.put(1, 1, WEEK);
        AtomicLong nanos = new AtomicLong();
        BooleanSupplier isExporting = ExportHold.watch(storage, nanos::get);
        storage.records().put(Map.of("hold.dead", new byte[1]));
        alice.delete(1);
        sweepAfter(Duration.ofHours(1));
        assertThat(storedChunks()).hasSize(1);
        assertThat(isExporting.getAsBoolean()).isTrue();

        nanos.set(Duration.ofMinutes(2).toNanos());
        assertThat(isExporting.getAsBoolean()).isFalse();
    }
}
