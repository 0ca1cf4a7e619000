package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Mount;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The disk of a single node fills up. */
final class FullDiskOfSingleNodeIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void historiesOfASingleNodeHealWhenThereIsSpaceAgain() throws Exception {
        scenario.expectError("no space left on device");
        scenario.expectError("JetStream out of ");
        Path directory = scenario.directory("single");
        Mount mount = Mount.at(directory, "size=192m,mode=0700");
        scenario.closeAfterwards(mount);
        NodeProcess node = scenario.aNode().in(directory).start();
        Identity identity = Identity.generate(new SecureRandom());
        try (UnibusClient client = UnibusClient.builder(node.awaitReady().http())
                .identity(identity)
                .stateless()
                .connect()) {
            BusRoom room = client.createRoom(
                    Optional.empty(),
                    new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 16 << 20)));
            assertThat(room.publish("before")
                            .get(HangLimit.SECONDS, TimeUnit.SECONDS)
                            .isStored())
                    .isTrue();

            Path filler = mount.fill();
            CompletableFuture<Receipt> receipt = room.publish("x".repeat(100_000));
            Await.pause(Duration.ofSeconds(3));
            assertThat(receipt).isNotDone();
            Files.delete(filler);

            assertThat(receipt.get(FullDiskIT.HEALING_LIMIT.toSeconds(), TimeUnit.SECONDS)
                            .isStored())
                    .isTrue();
        }
    }
}
