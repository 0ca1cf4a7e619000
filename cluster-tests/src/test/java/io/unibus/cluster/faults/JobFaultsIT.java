package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Jobs on three nodes get one result each, while their workers, their submitter and a node are killed.
 *
 * <p>Long variant: {@code -Dunibus.jobs=1000} (workers, the submitter and a node are killed).
 */
@Tag("alone")
final class JobFaultsIT {
    private static final int JOBS = Settings.jobs();
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killAll() {
        processes.forEach(JobFaultsIT::kill);
    }

    @Test
    void eachJobHasOneResultOnWhichAllAgree() throws Exception {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        cluster.awaitReplicas(3);
        try (UnibusClient witness = connect(cluster.node(1))) {
            BusRoom room = witness.createRoom(Optional.empty(), QUEUE);
            for (String name : List.of("worker", "submitter")) {
                room.invite(addUser(cluster, name), name);
                Files.createFile(scenario.directory(name + ".lines"));
            }
            JobQueue allAlong = room.jobs();
            ClusterNode victim = cluster.anyNode(random);
            ClusterNode survivor = cluster.others(victim).get(0);
            long begun = System.nanoTime();

            submitWhileKilling(cluster, room, victim, survivor);

            System.out.println(
                    "JobFaultsIT: " + JOBS + " jobs in " + lines("worker").size() + " runs and "
                            + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s");
            try (UnibusClient latecomer = connect(survivor)) {
                judge(allAlong);
                judge(latecomer.room(room.id()).jobs());
                assertThat(allJobsOf(latecomer.room(room.id()).jobs())).isEqualTo(allJobsOf(allAlong));
            }
            submitDeadlyJob(allAlong);
        }
    }

    private void submitWhileKilling(Cluster cluster, BusRoom room, ClusterNode victim, ClusterNode survivor)
            throws IOException, InterruptedException {
        List<Process> workers = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            workers.add(start("worker", node, room));
        }
        Await.until("three workers", LIMIT, () -> room.present().size() > 3);
        Process submitter = start("submitter", victim, room, Integer.toString(JOBS));
        awaitRuns(JOBS / 5);
        kill(submitter);
        replaceBusyWorker(workers, survivor, room);
        submitter = start("submitter", victim, room, Integer.toString(JOBS));
        Path ready = JobPeer.readyFile(scenario.directory("submitter.lines"), submitter.pid());
        Await.until("the submitter to open the queue", LIMIT, () -> Files.exists(ready));
        awaitRuns(JOBS * 2 / 5);
        victim.killHost();
        awaitRuns(JOBS * 3 / 5);
        replaceBusyWorker(workers, survivor, room);
        kill(submitter);
        Files.writeString(scenario.directory("submitter.lines"), "");
        submitter = start("submitter", survivor, room, Integer.toString(JOBS));

        assertThat(submitter.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(submitter.exitValue()).isZero();
    }

    private void awaitRuns(int count) {
        Await.until(count + " runs", LIMIT, () -> lines("worker").size() >= count);
    }

    /** Kills the worker that has begun a job last. */
    private void replaceBusyWorker(List<Process> workers, ClusterNode node, BusRoom room) throws IOException {
        List<String> runs = lines("worker");
        Process busy = workers.stream()
                .filter(worker -> runs.get(runs.size() - 1).endsWith(" " + worker.pid()))
                .findFirst()
                .orElseThrow();
        kill(busy);
        workers.add(start("worker", node, room));
    }

    private static List<JobInfo> allJobsOf(JobQueue reader) {
        return reader.list(EnumSet.allOf(JobPhase.class), 2 * JOBS).stream()
                .map(JobDetails::info)
                .toList();
    }

    private void judge(JobQueue reader) {
        List<JobInfo> jobs = allJobsOf(reader);
        assertThat(jobs)
                .extracting(job -> Integer.parseInt(job.key().orElseThrow()))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, JOBS).boxed().toList());
        List<String> results = new ArrayList<>();
        for (JobInfo job : jobs) {
            results.add(reader.find(job.id()).orElseThrow().await(Duration.ZERO).text());
            assertThat(results).last().asString().startsWith(job.key().orElseThrow() + " " + job.attempts() + " ");
        }
        assertThat(results).containsExactlyInAnyOrderElementsOf(lines("submitter"));
        assertThat(lines("worker")).containsAll(results);
        assertThat(lines("worker").stream().map(run -> run.substring(0, run.lastIndexOf(' '))))
                .as("no attempt runs twice")
                .doesNotHaveDuplicates();
    }

    private void submitDeadlyJob(JobQueue queue) {
        JobHandle job = queue.submit(JobRequest.to(JobPeer.SERVICE)
                .text(JobPeer.DEADLY)
                .lease(JobPeer.LEASE)
                .attempts(2));

        assertThatThrownBy(() -> job.await(LIMIT))
                .isInstanceOfSatisfying(
                        CallException.class, error -> assertThat(error.code()).isEqualTo(CallException.ABANDONED));
        assertThat(lines("worker"))
                .filteredOn(run -> run.startsWith(JobPeer.DEADLY))
                .hasSize(2);
        assertThat(processes).filteredOn(Process::isAlive).hasSize(1);
    }

    private UnibusClient connect(ClusterNode node) {
        return UnibusClient.builder(node.url()).identity(admin).stateless().connect();
    }

    /** Makes an identity in a file, and waits until each node knows it. */
    private Endpoint addUser(Cluster cluster, String name) {
        Identity identity = Identity.create(scenario.directory(name + ".seed"));
        ControlPlaneClient.of(cluster.node(1).url(), admin)
                .addUser(new AddUserRequest(identity.endpoint(), new Handle(name), UserRole.MEMBER));
        for (ClusterNode node : cluster.nodes()) {
            Await.until(name + " to be known at " + node, LIMIT, () -> node.knows(identity));
        }
        return identity.endpoint();
    }

    private Process start(String name, ClusterNode node, BusRoom room, String... more) throws IOException {
        List<String> command = JavaCommand.of(
                JobPeer.class,
                node.url().toString(),
                scenario.directory(name + ".seed").toString(),
                room.id().value(),
                scenario.directory(name + ".lines").toString());
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(scenario.logs()
                        .resolve(name + processes.size() + ".txt")
                        .toFile())
                .start();
        processes.add(process);
        return process;
    }

    private static void kill(Process process) {
        process.destroyForcibly();
        Await.until("a process to end", LIMIT, () -> !process.isAlive());
    }

    private List<String> lines(String name) {
        try {
            return Files.readAllLines(scenario.directory(name + ".lines"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
