package io.unibus.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the access log of a real {@code serve}. */
final class AccessLogIT {
    @Test
    void logHasEachCallAndRefusalAndSurvivesItsRotation(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("access.log");
        try (ServiceScene scene = new ServiceScene()) {
            scene.serve("check", "--allow Alice --access-log " + log, "grep -q secret");

            assertThat(scene.run("alice", "call team check secret").exitCode()).isZero();
            Path rotated = Files.move(log, directory.resolve("access.log.1"));
            assertThat(scene.run("alice", "call team check other").exitCode()).isNotZero();
            assertThat(scene.run("bob", "call team check secret").exitCode()).isNotZero();

            assertThat(linesOf(rotated, scene)).containsExactly("team check Alice started", "team check Alice ok");
            assertThat(linesOf(log, scene))
                    .containsExactly(
                            "team check Alice started", "team check Alice failed", "team check Bob not-allowed");
            assertThat(Files.readString(rotated)).doesNotContain("secret");
            assertThat(scene.run("bob", "port expose team db 127.0.0.1:1 --access-log " + directory)
                            .err())
                    .contains("cannot write the access log");
        }
    }

    @Test
    void noCallStartsWithoutItsLine(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("access.log");
        Path effect = directory.resolve("effect");
        try (ServiceScene scene = new ServiceScene()) {
            scene.serve("act", "--access-log " + log, "touch " + effect);
            Files.delete(log);
            Files.createDirectory(log);

            assertThat(scene.run("alice", "call team act now").err()).contains("cannot write its access log");
            assertThat(effect).doesNotExist();

            Files.delete(log);
            assertThat(scene.run("alice", "call team act now").exitCode()).isZero();
            assertThat(linesOf(log, scene)).containsExactly("team act Alice started", "team act Alice ok");
        }
    }

    @Test
    void jobWaitsForItsLineAndUsesNoAttempt(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("access.log");
        try (ServiceScene scene = new ServiceScene()) {
            JobQueue jobs = scene.queue("jobs", 8 << 20).jobs();
            Process serve = scene.start("bob", "serve jobs echo --jobs --access-log " + log, "--", "cat");
            Iterator<String> errors =
                    serve.errorReader(StandardCharsets.UTF_8).lines().iterator();
            assertThat(errors.next()).contains("echo in jobs");
            Files.delete(log);
            Files.createDirectory(log);

            JobHandle job = jobs.submit(JobRequest.to("echo").text("once").attempts(1));
            assertThat(errors.next()).contains("cannot write the access log");
            Files.delete(log);

            assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("once");
            assertThat(Files.readString(log)).contains("started", job.id());
        }
    }

    private static List<String> linesOf(Path log, ServiceScene scene) throws IOException {
        ChainState room = scene.alice.verify().orElseThrow().state();
        return Files.readAllLines(log).stream()
                .map(line -> JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)))
                .map(line -> String.join(
                        " ",
                        line.requiredString("room"),
                        line.requiredString("service"),
                        room.member(Endpoint.parse(line.requiredString("caller")))
                                .flatMap(ChainMember::name)
                                .orElseThrow()
                                .value(),
                        line.requiredString("outcome")))
                .toList();
    }
}
