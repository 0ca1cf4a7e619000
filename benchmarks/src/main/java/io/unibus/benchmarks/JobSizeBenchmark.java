package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures what many open jobs cost a worker, what many ended ones cost a start, and whether waiting jobs outlast both traffic and workers. */
final class JobSizeBenchmark {
    private static final int SMALL_BYTES = 64;
    private static final int SLOTS = 64;
    private static final int WAITING_JOBS = 100;
    private static final int SMALLEST_LOG = 8 << 20;
    private static final int LARGE_BYTES = 256 << 10;

    /** The unit of times in {@code /proc}, which is the same on every Linux. */
    private static final double TICKS_PER_SECOND = 100;

    private final BenchmarkRun run;

    JobSizeBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node")) {
            BusAdmin admin = BusAdmin.of(run, node);
            measureManyJobs(admin);
            countLostJobs(admin);
        }
    }

    private void measureManyJobs(BusAdmin admin) throws Exception {
        int count = run.options().records();
        Path profile;
        String used;
        String empty;
        try (JobSetup setup = new JobSetup(run, admin)) {
            List<LineProcess> java = setup.startJava(2);
            profile = setup.newProfile();
            used = setup.newRoom(JobSetup.QUEUE);
            empty = setup.newRoom(JobSetup.QUEUE);
            JobCrew crew = JobCrew.of("use jobs " + used, java);
            String what = count + " open jobs of " + SMALL_BYTES + " B in a queue of "
                    + (JobSetup.LIMITS.maxBytes() >> 20) + " MiB";
            run.say(what);
            crew.fill(count, SMALL_BYTES);
            run.report()
                    .compare(
                            what + ", a worker's heap",
                            MeasureUnit.MEBIBYTES,
                            Double.parseDouble(java.get(1).ask("heap")),
                            "its limit",
                            256);
            run.report().add(what + ", 1 x " + SLOTS + " slots", MeasureUnit.PER_SECOND, crew.drain(count, SLOTS));
        }
        cpuOfSubmit(profile, empty); // the first start of a member writes its state
        String what = "CPU of job submit after " + count + " ended jobs";
        run.eachRound(
                what,
                round -> run.report()
                        .compare(
                                what,
                                MeasureUnit.SECONDS,
                                cpuOfSubmit(profile, used),
                                "an empty queue",
                                cpuOfSubmit(profile, empty)));
    }

    private double cpuOfSubmit(Path profile, String room) throws Exception {
        String launcher = run.root().resolve("bin/unibus").toString();
        double before = cpuOfEndedChildren();
        try (ChildProcess submit =
                ChildProcess.start(LineProcess.command(run, profile, launcher, "job", "submit", room, "later", "hi"))) {
            submit.awaitSuccess();
        }
        return cpuOfEndedChildren() - before;
    }

    /** Returns the seconds of {@code cutime} and {@code cstime}, as proc(5) describes them. */
    private static double cpuOfEndedChildren() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_SECOND;
    }

    /** Lets jobs wait while ten logs pass, removes the only worker, and counts the jobs that a new member does not get. */
    private void countLostJobs(BusAdmin admin) throws Exception {
        String what = "of " + WAITING_JOBS + " waiting jobs, lost after ten logs and a rekey";
        run.say(what);
        try (UnibusClient owner = admin.newClient().connect();
                UnibusClient first = admin.newClient().connect();
                UnibusClient second = admin.newClient().connect()) {
            BusRoom room = owner.createRoom(
                    Optional.empty(),
                    RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(1), SMALLEST_LOG)));
            room.jobs().submitAll(Collections.nCopies(WAITING_JOBS, JobRequest.to("later")));
            room.invite(first.endpoint());
            first.room(room.id()).jobs().work("now", job -> {});
            JobRequest large = JobRequest.to("now").bytes(MessageType.BYTES, MessagePath.randomBytes(LARGE_BYTES));
            for (int sent = 0; sent < 10 * SMALLEST_LOG; sent += LARGE_BYTES) {
                room.jobs().submit(large).await(MessagePath.LIMIT);
            }
            room.remove(first.endpoint());
            room.invite(second.endpoint());
            Set<String> seen = ConcurrentHashMap.newKeySet();
            CountDownLatch missing = new CountDownLatch(WAITING_JOBS);
            second.room(room.id()).jobs().work("later", job -> {
                if (seen.add(job.id())) {
                    missing.countDown();
                }
            });
            missing.await(MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS);
            run.report().add(what, MeasureUnit.COUNT, (double) missing.getCount());
        }
    }
}
