package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Command;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.QueueTraffic;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.Subject;
import io.unibus.protocol.frame.MessageType;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a large job and a large file through the launcher, on one cluster. Long variant: {@code -Dunibus.file.mebibytes=2048}. */
final class LargeFilesIT {
    private static final long FILE_BYTES = (Long.getLong("unibus.file.mebibytes", 48) << 20) + 1;
    private static final Duration LIMIT = Duration.ofSeconds(180 + (FILE_BYTES >> 22));
    private static final String NAME = "Größe 1.pdf";

    private static final String WORKER = """
            import asyncio, sys, unibus

            async def copy(job):
                return b"".join([chunk async for chunk in job.chunks()])

            async def main(command, url, identity, job_id, target):
                async with unibus.connect(executable=command, url=url, identity=identity) as bus:
                    room = await bus.room("team")
                    await room.work("copy", copy)
                    await (await room.job(job_id)).save_result(target)

            asyncio.run(main(*sys.argv[1:]))
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void jobSurvivesARestoreAndAFileSurvivesKills() throws Exception {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        Identity alice = Identity.create(scenario.directory("alice.seed"));
        Identity bob = Identity.create(scenario.directory("bob.seed"));
        Path content = randomFile("job", 50_000_000);
        String job = submitAndExport(alice, content);
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--user-max-file-bytes", "4G")
                .start()
                .awaitReady();
        cluster.awaitReplicas(3);
        succeed(snapshot("import", cluster.node(1).dataDirectory()));
        try (UnibusClient bus = connect(cluster.node(1).url(), alice)) {
            bus.room("team").invite(bob.endpoint(), "Bob");
        }

        Path result = scenario.directory("result");
        tools.run(
                SdkTools.PYTHON.resolve("src"),
                "python3",
                "-c",
                WORKER,
                Unibus.root().resolve("bin/unibus").toString(),
                cluster.node(2).url().toString(),
                scenario.directory("bob.seed").toString(),
                job,
                result.toString());
        assertThat(Files.mismatch(result, content)).isEqualTo(-1);

        passFileThroughKills(cluster);
    }

    private String submitAndExport(Identity alice, Path content) {
        NodeProcess old = scenario.aNode().start();
        String id;
        try (UnibusClient bus = connect(old.awaitReady().http(), alice)) {
            BusRoom room = bus.createRoom(Optional.of(new Subject("team")), QueueTraffic.POLICY);
            id = room.jobs()
                    .submit(JobRequest.to("copy").file(MessageType.BYTES, content))
                    .id();
            room.rekey();
        }
        succeed(snapshot("export", old.dataDirectory()));
        old.stop();
        return id;
    }

    private void passFileThroughKills(Cluster cluster) throws Exception {
        Path source = randomFile("source", FILE_BYTES);
        // A script carries the name, since the locale of the tests may not have its letters.
        Files.writeString(scenario.directory("put"), "exec \"$@\" put team source --name '" + NAME + "'");
        Files.writeString(scenario.directory("get"), "\"$@\" get team '" + NAME + "' && mv '" + NAME + "' copy");
        cluster.awaitSafeToStop(cluster.node(1));
        Process put = file("put", "alice", cluster.node(1))
                .redirectErrorStream(true)
                .redirectOutput(scenario.logs().resolve("put.txt").toFile())
                .start();
        scenario.closeAfterwards(put::destroyForcibly);
        long before = storedBytes(cluster.node(3));
        advance(put, "a sixth of the file", () -> storedBytes(cluster.node(3)) > before + FILE_BYTES / 6);
        cluster.node(1).killHost();
        long atKill = storedBytes(cluster.node(3));
        advance(put, "the upload to go on", () -> storedBytes(cluster.node(3)) > atKill + FILE_BYTES / 12);
        assertThat(put.destroyForcibly().waitFor())
                .as("the exit code of the killed command")
                .isEqualTo(137);

        // The upload can go on before all elections have ended, but a new command is refused until then.
        Await.until(
                "the other nodes to be ready",
                LIMIT,
                () -> cluster.node(2).isReady() && cluster.node(3).isReady());
        succeed(file("put", "alice", cluster.node(2)));
        assertThat(storedBytes(cluster.node(3)) - before)
                .as("the bytes of both uploads")
                .isLessThan(FILE_BYTES * 11 / 10);
        succeed(file("get", "bob", cluster.node(3)));
        assertThat(Files.mismatch(scenario.directory("copy"), source)).isEqualTo(-1);
    }

    /** Lets a command run only between the checks of a condition, so that it cannot finish while this thread is late. */
    private static void advance(Process command, String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, () -> {
            Command.run(List.of(
                    "sh",
                    "-c",
                    "kill -CONT $0 && sleep $1 && kill -STOP $0",
                    Long.toString(command.pid()),
                    FILE_BYTES < 1 << 30 ? "0.1" : "2"));
            return condition.getAsBoolean();
        });
    }

    private static long storedBytes(ClusterNode node) {
        File[] blocks = node.dataDirectory()
                .resolve("jetstream/jetstream/HISTORY/streams/FILE_CHUNKS/msgs")
                .toFile()
                .listFiles();
        return Stream.of(Objects.requireNonNull(blocks)).mapToLong(File::length).sum();
    }

    private ProcessBuilder file(String script, String person, ClusterNode node) {
        ProcessBuilder command = scenario.unibus()
                .builder(List.of("file"))
                .directory(scenario.root().toFile());
        command.command().addAll(0, List.of("sh", "./" + script));
        command.environment().putAll(Map.of("UNIBUS_URL", node.url().toString(), "UNIBUS_IDENTITY", person + ".seed"));
        command.environment().remove("UNIBUS_JAVA_OPTS"); // the launcher has its own for the compilers in a transfer
        return command;
    }

    private ProcessBuilder snapshot(String verb, Path data) {
        return scenario.unibus()
                .builder(List.of(
                        "snapshot",
                        verb,
                        scenario.directory("backup.unibus").toString(),
                        "--data-dir",
                        data.toString()));
    }

    private void succeed(ProcessBuilder command) {
        Unibus.Result result = scenario.unibus().run(command, LIMIT);
        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
    }

    private static UnibusClient connect(URI node, Identity identity) {
        return UnibusClient.builder(node).identity(identity).stateless().connect();
    }

    private Path randomFile(String name, long size) throws IOException {
        SplittableRandom random = new SplittableRandom(size);
        byte[] block = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(scenario.directory(name))) {
            for (long left = size; left > 0; left -= block.length) {
                random.nextBytes(block);
                out.write(block, 0, (int) Math.min(left, block.length));
            }
        }
        return scenario.directory(name);
    }
}
