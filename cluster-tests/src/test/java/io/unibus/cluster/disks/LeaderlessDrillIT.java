package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.DamageReports;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.Drill;
import io.unibus.cluster.DrillJobs;
import io.unibus.cluster.DrillMachine;
import io.unibus.cluster.DrillSite;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.StoredRecord;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows "Copy a stream by hand" of the manual as a {@link Drill}, for a queue with jobs that have not run yet. */
@Tag("alone")
final class LeaderlessDrillIT {
    private static final String STOP = "systemctl stop unibus";
    private static final String PUT_BACK = "If a damaged stream folder is longer";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** A line of {@code unibus verify --folders}. */
    private record Folder(DrillMachine host, boolean isRaft, boolean isSound, long term, long end, Path path) {
        static final Comparator<Folder> LENGTH =
                Comparator.comparingLong(Folder::term).thenComparingLong(Folder::end);

        static Folder of(DrillMachine host, String line) {
            String[] cells = line.split(" +", -1);
            return new Folder(
                    host,
                    cells[0].equals("raft"),
                    cells[1].equals("sound"),
                    cells[2].equals("-") ? 0 : Long.parseLong(cells[2]),
                    Long.parseLong(cells[3]),
                    Path.of(cells[4]));
        }
    }

    @BeforeEach
    void expectErrors() {
        scenario.expectError(DamageReports.FINDING);
        scenario.expectError("Error applying stream entries"); // of a server that fetches without a leader
    }

    /** One replica is behind, and one is still fetching. The third alone has the newest jobs, but also a hole and bad Raft files. */
    @Test
    void newestJobsComeFromTheDamagedReplica() throws IOException {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            String stream = begin(site, jobs);
            site.host(3).type(STOP);
            jobs.awaitSubmissions();
            jobs.stop();
            site.host(2).type(STOP);
            site.host(1).type(STOP);
            site.host(2).type("cd /var/lib/unibus/jetstream; rm -r stopped.list jetstream/HISTORY/streams/" + stream);
            List<Folder> folders = list(site.host(1), stream);
            flip(StoredRecord.nearest(longest(folders, it -> !it.isRaft).path, 2)
                    .orElseThrow());
            flipRaftSnapshot(folders);
            startAll(site);

            site.host(1).awaitPrinted("unibus verify", "no other replica can lead");
            requireRefusal(site, stream);
            copyByHand(site, stream, true);

            site.awaitHealthy();
            jobs.start();
            jobs.requireAllDoneOnce();
        }
    }

    @Test
    void flippedBitInARaftFolderBesideADeadHostLosesNoJob() throws IOException {
        try (DrillSite site = new DrillSite(scenario);
                DrillJobs jobs = new DrillJobs(site)) {
            String stream = begin(site, jobs);
            site.host(3).crash();
            jobs.awaitSubmissions();
            jobs.stop();
            site.hostsInService()
                    .forEach(host -> host.type(STOP)); // or a leader could outlast the restart, and heal it
            flipRaftSnapshot(list(site.host(1), stream));
            startAll(site);

            requireRefusal(site, stream);
            copyByHand(site, stream, false);

            jobs.start();
            jobs.requireAllDoneOnce();
        }
    }

    /** Returns the name of the queue's log, once some jobs are done and the worker has ended. */
    private static String begin(DrillSite site, DrillJobs jobs) {
        site.start(3);
        jobs.begin();
        jobs.stopWorker();
        site.awaitHealthy();
        return site.host(1)
                .type("cd /var/lib/unibus/jetstream/jetstream/HISTORY/streams; echo ROOM_*")
                .strip();
    }

    private static void startAll(DrillSite site) {
        site.hostsInService().forEach(host -> host.type("systemctl start unibus"));
        site.hostsInService().forEach(host -> host.type("await_node"));
    }

    private static void requireRefusal(DrillSite site, String stream) {
        Unibus.Result result = site.host(1).attempt("unibus verify --accept-loss");
        assertThat(result.exitCode()).as("%s", result).isOne();
        assertThat(result.output())
                .containsPattern("NO LEADER: .*" + stream)
                .contains("Copy a stream by hand")
                .doesNotContain("Accepted loss");
        site.host(2).awaitPrinted("unibus check", "has no quorum");
    }

    private static void copyByHand(DrillSite site, String stream, boolean needsDamagedFolder) {
        Drill drill = new Drill(site, "troubleshooting.md", "Copy a stream by hand");
        drill.replacing("--folders ROOM_k3v9xq2m", "--folders ROOM_k3v9xq2m > folders")
                .replacing("ROOM_k3v9xq2m", stream)
                .once("Stop all nodes", "List the folders")
                .then("Choose", () -> choose(site, drill, needsDamagedFolder))
                .once("Move both folders", "Copy the chosen folders", PUT_BACK, "Start all nodes", "Wait until");
        if (!needsDamagedFolder) {
            drill.without(PUT_BACK);
        }
        drill.run();
    }

    /** Chooses by the rules of the manual, and puts the choice in place of its examples. */
    private static void choose(DrillSite site, Drill drill, boolean needsDamagedFolder) {
        List<Folder> all = new ArrayList<>();
        site.hostsInService().forEach(host -> all.addAll(parse(host, host.type("cat folders"))));
        Folder raft = longest(all, it -> it.isRaft && it.isSound);
        Folder records = longest(all, it -> !it.isRaft && it.isSound);
        Folder damaged = longest(all, it -> !it.isRaft && !it.isSound);

        if (all.stream().filter(it -> it.isRaft && it.isSound).count() < 2) {
            assertThat(longest(all, Folder::isRaft))
                    .usingComparator(Folder.LENGTH)
                    .isEqualTo(raft);
        }
        assertThat(damaged.end > records.end).isEqualTo(needsDamagedFolder);
        assertThat(damaged.host).isSameAs(site.host(1));
        drill.replacing("S-R3F-Qp4sT7uw", raft.path.getFileName().toString())
                .replacing("root@10.0.0.2", "root@" + raft.host.address())
                .replacing("root@10.0.0.3", "root@" + records.host.address())
                .replacing(
                        "8215640937",
                        damaged.path.getName(damaged.path.getNameCount() - 2).toString());
    }

    private static List<Folder> list(DrillMachine host, String stream) {
        return parse(host, host.type("unibus verify --folders " + stream));
    }

    private static List<Folder> parse(DrillMachine host, String table) {
        Timeline.print(host.address() + ":\n" + table);
        return table.lines().skip(1).map(line -> Folder.of(host, line)).toList();
    }

    private static Folder longest(List<Folder> folders, Predicate<Folder> condition) {
        return folders.stream().filter(condition).max(Folder.LENGTH).orElseThrow();
    }

    private static void flipRaftSnapshot(List<Folder> folders) throws IOException {
        flip(StoredRecord.newestSnapshot(longest(folders, Folder::isRaft).path).orElseThrow());
    }

    private static void flip(StoredRecord record) throws IOException {
        assertThat(record.damage(DiskHarm.Way.FLIP, new Random(1))).isTrue();
    }
}
