package io.unibus.streams.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.store.MemoryStore;
import io.unibus.streams.history.BadDiskServer;
import io.unibus.streams.history.ToldDamage;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses three files of one chunk after damage: the first has an unreadable record, and the second an unreadable chunk. */
@SuppressWarnings({"NullAway", "NullAway.Init"}) // the server starts before all tests
final class DamagedFilesIT {
    private static final List<FileRecord> FILES = List.of(file(1), file(2), file(3));

    private static BadDiskServer server;

    private final ToldDamage damage = new ToldDamage();
    private final FileStreams storage = new FileStreams(server, damage, System::nanoTime, HangLimit.DURATION);

    private static FileRecord file(int number) {
        return FileRecord.reserved(
                        new FileKey(new RoomId("a"), new FileId("%032x".formatted(number))),
                        Endpoint.ofPublicKey(new byte[32]),
                        new FileReservation(100, 1, Optional.of(Duration.ofDays(1))),
                        Instant.now(),
                        0)
                .completed(SealedDescriptor.of(new byte[3]), Instant.now());
    }

    @BeforeAll
    static void damage(@TempDir Path directory) throws Exception {
        server = new BadDiskServer(directory);
        server.start();
        FileStreams storage = new FileStreams(server, System::nanoTime, HangLimit.DURATION);
        storage.create(1);
        for (FileRecord file : FILES) {
            assertThat(storage.write(file, 0, new byte[100]) && storage.replace(file))
                    .isTrue();
        }
        server.stop();
        server.flip(StreamNames.FILE_RECORDS, 1);
        server.flip(StreamNames.FILE_CHUNKS, 2);
        server.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.stop();
    }

    @Test
    void unreadableRecordHidesOnlyItsFile() {
        damage.lose(StreamNames.FILE_RECORDS, 1, 1);
        List<FileKey> keys = FILES.stream().map(FileRecord::key).toList();

        assertThat(storage.find(keys, Freshness.CONFIRMED))
                .extracting(FileRecord::key)
                .isEqualTo(keys.subList(1, 3));
        assertThat(new FileIndex(System::nanoTime).read(storage, Freshness.CONFIRMED))
                .hasSize(2);
    }

    @Test
    void chunkIsLostUnlessARepairIsPossibleAndItsFileCanBeDeleted() {
        FileRecord file = storage.find(FILES.get(1).key(), Freshness.CONFIRMED).orElseThrow();
        assertThat(storage.search(file, 0)).isEmpty();
        assertThat(damage.suspected).containsExactly(StreamNames.FILE_CHUNKS);
        damage.nodes.add("b");
        assertThatThrownBy(() -> storage.search(file, 0)).isInstanceOf(StreamUnavailableException.class);
        damage.nodes.clear();

        storage.delete(file, Instant.now());
        new FileSweep(new MemoryStore(), storage, new FileIndex(System::nanoTime), System::nanoTime)
                .free(Freshness.CONFIRMED, Instant.now());

        assertThat(storage.find(file.key(), Freshness.CONFIRMED).map(FileRecord::phase))
                .contains(FileRecord.Phase.FREED);
        assertThat(storage.read(FILES.get(2), 0)).isPresent();
        assertThat(storage.write(file(4), 0, new byte[100])).isTrue();
    }
}
