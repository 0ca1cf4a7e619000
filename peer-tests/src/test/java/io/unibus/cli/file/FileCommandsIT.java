package io.unibus.cli.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.file.FileUpload;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for files, and those for jobs with contents that become files. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // no interrupt ends the read of a pipe
final class FileCommandsIT {
    private final ServiceScene scene = new ServiceScene();

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void fileIsPutListedFetchedAndDeleted(@TempDir Path directory) throws Exception {
        String source = Files.writeString(directory.resolve("a.txt"), "text").toString();
        String id = scene.run("bob", "file put team --keep 2h", source).out().strip();
        assertThat(scene.run("alice", "file list team").out()).contains(id, "Bob", "a.txt");
        assertThat(scene.run("alice", "file get team a.txt", "-o", directory.toString())
                        .err())
                .contains("is not replaced");
        assertThat(scene.run("alice", "file get team a.txt", "-o", directory + "/inbox/")
                        .err())
                .contains("no such directory");
        assertThat(scene.start("alice", "file get team a.txt -o -").getInputStream())
                .hasContent("text");
        assertThat(scene.start("alice", "listen team --from all --count 1").getInputStream())
                .hasContent("Bob: (file a.txt, 4 bytes, id " + id + ")\n");
        assertThat(scene.run("alice", "file delete team a.txt").exitCode()).isZero();
        assertThat(scene.run("bob", "file get team " + id).err()).contains("file-not-found");
        assertThat(scene.run("bob", "file put team", source + "x").err()).contains("there is no file");
    }

    @Test
    void unfinishedUploadIsListedForItsSenderAndDeleted() {
        FileUpload dying = FileUpload.of("big", 1 << 20, () -> new ByteArrayInputStream(new byte[1 << 20]))
                .progress((done, size) -> {
                    throw new AssertionError("killed");
                });
        assertThatThrownBy(() -> scene.alice.files().put(dying)).hasMessage("killed");
        String id = scene.alice.files().listAll().get(0).id();

        assertThat(scene.run("alice", "file list team").out()).contains(id, "Alice", "(unfinished)");
        assertThat(scene.run("bob", "file list team").out()).doesNotContain(id);
        scene.alice.files().delete(id);
        assertThat(scene.alice.files().listAll()).isEmpty();
    }

    @Test
    void largeJobsPassThroughCommands() throws Exception {
        BusRoom queue = scene.queue("large", 2 << 20);
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        JobRequest request =
                JobRequest.to("copy").bytes(MessageType.BYTES, content).key("k").attempts(1);
        JobHandle first = queue.jobs().submit(request);
        assertThat(queue.jobs().submit(request).isDuplicate()).isTrue();
        JobHandle broken = queue.jobs().submit(request.key("broken"));
        queue.files().delete(broken.request().orElseThrow().content().fileId().orElseThrow());

        scene.start("bob", "serve large copy --jobs", "--", "cat");
        Process submit = scene.start("alice", "job submit large copy --wait");
        try (OutputStream input = submit.getOutputStream()) {
            input.write(content);
        }

        assertThat(Arrays.mismatch(submit.getInputStream().readAllBytes(), content))
                .isEqualTo(-1);
        assertThat(Arrays.mismatch(first.await(HangLimit.DURATION).bytes(), content))
                .isEqualTo(-1);
        assertThatThrownBy(() -> broken.await(HangLimit.DURATION)).hasFieldOrPropertyWithValue("code", "failed");
        assertThat(queue.files().list()).isEmpty();
        assertThat(scene.run("alice", "file list large --all").out()).contains("result of copy job " + first.id());
    }
}
