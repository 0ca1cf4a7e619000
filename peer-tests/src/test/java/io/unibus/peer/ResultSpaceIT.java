package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests large results on a node whose space for files holds two of them. */
final class ResultSpaceIT {
    private static final String LARGE = "1000000";

    private final List<String> runs = new CopyOnWriteArrayList<>();

    private void zeros(IncomingJob job) {
        runs.add(job.id());
        job.reply(MessageType.BYTES, new byte[Integer.parseInt(job.text())]);
    }

    private static String fileOf(JobHandle job) {
        return job.await(HangLimit.DURATION).content().fileId().orElseThrow();
    }

    @Test
    void resultWaitsOrDisplacesThoseOfItsServiceAndNoHandlerRunsTwice(@TempDir Path directory) throws Exception {
        try (TestNode node = TestNode.start(directory, Map.of(NodeOption.FILE_MAX_BYTES, "3M"));
                UnibusClient client = UnibusClient.builder(node.http())
                        .identity(Identity.generate(new SecureRandom()))
                        .stateless()
                        .connect()) {
            BusRoom room = client.createRoom(
                    Optional.empty(), RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 1 << 20)));
            JobQueue jobs = room.jobs();
            jobs.work("keeps", this::zeros);
            jobs.work(ServiceOffer.named("drops").dropOldResults(true), this::zeros);
            String kept = fileOf(jobs.submit("keeps", LARGE));
            String old = fileOf(jobs.submit("drops", LARGE));
            assertThatThrownBy(() -> jobs.submit("drops", "4000000").await(HangLimit.DURATION))
                    .hasFieldOrPropertyWithValue("code", "files-full");
            assertThat(room.files().listAll()).map(StoredFile::id).containsExactly(kept, old);

            String newer = fileOf(jobs.submit("drops", LARGE));
            JobHandle waiting = jobs.submit("keeps", LARGE);
            Polling.everyMillis(20)
                    .await(
                            "the job says why it waits",
                            () -> waiting.details().progress().orElse("").contains("files-full"));
            assertThat(room.files().listAll()).map(StoredFile::id).containsExactly(kept, newer);

            room.files().delete(kept);
            assertThat(waiting.await(HangLimit.DURATION).bytes()).hasSize(1_000_000);
            assertThat(waiting.details().progress()).isEmpty();
            assertThat(runs).doesNotHaveDuplicates();
        }
    }
}
