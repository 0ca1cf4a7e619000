package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.StreamInfoOptions;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Mount;
import io.unibus.cluster.Population;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests migrations that do not get to their end, because somebody stops them or there is no space left. */
@Tag("alone")
final class InterruptedMigrationIT {
    private static final int RECORDS = 40_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void anInterruptedMigrationSaysSoAndTheNextRunCompletesIt() throws Exception {
        Path database = Files.createDirectory(scenario.directory("old")).resolve("unibus.db");
        Population population = Population.of(RECORDS, Settings.random());
        population.settleIn(database, scenario);
        byte[] before = exported(database, "before");
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();

        Connection control = ControlLogin.to(cluster.node(1).nats(), cluster.key());
        scenario.closeAfterwards(control);

        Path errors = scenario.logs().resolve("interrupted.err");
        Process migration = migration(cluster, database)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(errors.toFile())
                .start();
        Await.until("the first rooms", LIMIT, () -> holdsRooms(control));
        migration.destroy(); // SIGTERM; the signal of Ctrl-C is ignored by what a shell runs in the background
        assertThat(migration.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        assertThat(Files.readString(errors)).startsWith(System.lineSeparator() + "unibus: interrupted. ");
        assertThat(Files.readAllLines(errors)).hasSize(2);
        assertThat(migration.exitValue()).isEqualTo(143);
        assertThat(beside(database, ".migrated")).doesNotExist();
        assertThat(unfinishedBeside(database)).isEmpty();
        assertThat(exported(database, "after")).isEqualTo(before);

        Unibus.Result completed = scenario.unibus().run(migration(cluster, database), LIMIT);
        assertThat(completed.exitCode()).as(completed.errors()).isZero();
        assertThat(completed.output()).contains("both sides are equal").doesNotContain(", 0 were there already");
        assertThat(beside(database, ".migrated")).exists();
    }

    @Test
    void withoutSpaceForTheBackupNothingIsWrittenOrLeft() throws Exception {
        Mount mount = Mount.at(scenario.directory("old"), "size=64m,mode=0700");
        scenario.closeAfterwards(mount);
        Path database = scenario.directory("old").resolve("unibus.db");
        Population population = Population.of(RECORDS, Settings.random());
        population.settleIn(database, scenario);
        byte[] before = exported(database, "before");
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();

        try (FileChannel filler = FileChannel.open(mount.fill(), StandardOpenOption.WRITE)) {
            filler.truncate(filler.size() - Files.size(database) / 2);
        }
        Unibus.Result refused = scenario.unibus().run(migration(cluster, database), LIMIT);
        assertThat(refused.exitCode()).as(refused.errors()).isEqualTo(75);
        assertThat(refused.errors()).contains("the disk is full").contains("free space");
        assertThat(unfinishedBeside(database)).isEmpty();
        assertThat(population.roomsShownBy(cluster.node(1))).isEmpty();
        assertThat(exported(database, "after")).isEqualTo(before);
    }

    /**
     * Returns whether the bucket has the first rooms. Asks the bus, since a node may show them only after the
     * migration, which needs the whole machine. The bucket gets the links before their rooms, so its size says nothing.
     */
    private static boolean holdsRooms(Connection control) {
        StreamInfoOptions rooms = StreamInfoOptions.filterSubjects("$KV." + Bucket.ROOMS.bucketName() + ".room.*");
        try {
            return !control.jetStreamManagement()
                    .getStreamInfo(Bucket.ROOMS.stream(), rooms)
                    .getStreamState()
                    .getSubjects()
                    .isEmpty();
        } catch (IOException | JetStreamApiException e) {
            return false;
        }
    }

    private ProcessBuilder migration(Cluster cluster, Path database) {
        return scenario.unibus()
                .builder(List.of(
                        "migrate-to-kv",
                        "--db",
                        database.toString(),
                        "--nats-url",
                        cluster.node(2).awaitReady().nats(),
                        "--cluster-key",
                        cluster.key().toString()));
    }

    private byte[] exported(Path database, String name) throws IOException {
        Path file = scenario.directory(name + ".unibus");
        Unibus.Result result =
                scenario.unibus().run("snapshot", "export", file.toString(), "--db", database.toString());
        assertThat(result.exitCode()).as(result.errors()).isZero();
        return Files.readAllBytes(file);
    }

    private static Path beside(Path database, String suffix) {
        return database.resolveSibling(database.getFileName() + suffix);
    }

    private static List<Path> unfinishedBeside(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database.resolveSibling("."))) {
            return files.filter(file -> file.toString().contains(".tmp")).toList();
        }
    }
}
