package io.unibus.streams.history.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueCatalog.Checkpoint;
import io.unibus.streams.history.stream.QueueCatalog.Upload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class QueueAllowanceTest {
    private static final Endpoint ALICE = Endpoint.ofPublicKey(Sha256Digest.of(new byte[1]));
    private static final Endpoint BOB = Endpoint.ofPublicKey(Sha256Digest.of(new byte[2]));

    private final QueueAllowance allowance =
            QueueAllowance.of(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));
    private final int largest = (int) allowance.sizes().uploadBytes();
    private QueueCatalog catalog = QueueCatalog.EMPTY;
    private int uploads;

    private CheckpointUpload upload(int size) {
        return new CheckpointUpload("%032x".formatted(++uploads), size);
    }

    private void add(long position, Endpoint uploader, int size) {
        CheckpointUpload upload = upload(size);
        StoredCheckpoint name = new StoredCheckpoint(position, upload.id().repeat(2), uploader);
        catalog = allowance.add(catalog, new Checkpoint(name, upload, "00", Instant.EPOCH, 0));
    }

    @Test
    void checkpointsAreThinnedEvenly() {
        LongStream.rangeClosed(1, 1_000).forEach(position -> add(position, ALICE, 100));

        List<Long> positions =
                catalog.checkpoints().stream().map(Checkpoint::position).toList();
        assertThat(positions)
                .hasSize(QueueAllowance.MAX_CHECKPOINTS)
                .startsWith(1L)
                .endsWith(999L, 1_000L);
        for (int i = 1; i < positions.size(); i++) {
            assertThat(positions.get(i) - positions.get(i - 1)).isLessThan(70);
        }
        assertThat(QueueCatalog.decode(catalog.encode())).isEqualTo(catalog);
    }

    @Test
    void largestUploadFitsBesideTheLargestBaseAndNewestTwo() {
        LongStream.rangeClosed(1, 9).forEach(position -> add(position, ALICE, largest));
        for (int i = 0; i < 3; i++) {
            CheckpointUpload next = upload(largest);
            catalog = allowance.admit(catalog, new Upload(next, BOB, next.parts(), Instant.EPOCH));
            assertThat(catalog.uploads()).extracting(Upload::upload).containsExactly(next);
        }

        assertThat(catalog.checkpoints()).extracting(Checkpoint::position).containsExactly(1L, 8L, 9L);
        assertThat(catalog.bytes()).isEqualTo(allowance.sizes().partBytes());
    }

    @Test
    void oneUploaderCannotPushOutTheCheckpointOfAnother() {
        add(7, ALICE, 1_000);
        for (int i = 0; i < 100; i++) {
            add(7, BOB, i < 50 ? 100 : largest);
        }

        assertThat(catalog.checkpoints().get(0).name().uploader()).isEqualTo(ALICE);
    }

    @Test
    void queuesCountWithTheSizesInTheManual() {
        assertThat(LongStream.of(1, 64, 1_024).map(size -> new QueueSizes(size << 20).reservedBytes() >> 20))
                .containsExactly(39L, 368L, 3_968L);
    }
}
