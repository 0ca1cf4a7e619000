package io.unibus.cli.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.Polling;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code room keep} for Bob, a spare owner. */
final class RoomKeepIT {
    @Test
    void spareOwnerRekeysAfterTheCreatorHasLeft(@TempDir Path directory) throws Exception {
        try (ServiceScene scene = new ServiceScene(directory)) {
            Endpoint alice = Identity.load(directory.resolve("alice.seed")).endpoint();
            Endpoint bob = Identity.load(directory.resolve("bob.seed")).endpoint();
            Process keep = scene.start("bob", "room keep --from " + alice);
            assertThat(scene.run("alice", "room create kept").exitCode()).isZero();
            assertThat(scene.run("alice", "room invite kept --owner " + bob).exitCode())
                    .isZero();
            assertThat(keep.errorReader(StandardCharsets.UTF_8).lines().anyMatch("unibus: keeping kept"::equals))
                    .isTrue();

            assertThat(scene.run("alice", "room remove kept " + alice).exitCode())
                    .isZero();

            Polling.everyMillis(100)
                    .await(
                            "the rekey",
                            () -> scene.run("bob", "room verify kept").out().contains("epoch 2"));
            keep.toHandle().destroy();
            assertThat(ServiceScene.exitCode(keep)).isZero();
        }
    }
}
