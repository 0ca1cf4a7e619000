package io.unibus.benchmarks;

import java.time.Duration;
import java.util.List;

/**
 * A submitter and its workers in one room. They speak the lines of {@link JobProbe}, and may belong to other crews too.
 *
 * @param use the line that chooses the room
 */
record JobCrew(String use, LineProcess submitter, List<LineProcess> workers) {
    private static final long POLL_MILLIS = 10;

    /** Returns a crew whose first probe submits. */
    static JobCrew of(String use, List<LineProcess> probes) {
        return new JobCrew(use, probes.get(0), probes.subList(1, probes.size()));
    }

    /** Returns the jobs a second from submission to result, with twice as many in flight as all workers have slots. */
    double rate(int slots, Duration time) throws Exception {
        enter();
        work(workers, slots);
        return runAndStop(2 * slots * workers.size(), time);
    }

    /** Returns the mean milliseconds of a single job, while so many workers are busy. Each worker has one slot. */
    double latency(int busy, Duration time) throws Exception {
        enter();
        askAll(workers.subList(0, busy), "hold");
        submitter.ask("fill " + busy + " 1");
        awaitHandled(busy);
        work(workers.subList(busy, workers.size()), 1);
        submitter.ask("run 1 " + time.toMillis() / 4); // the workers learn of each other
        return 1_000 / runAndStop(1, time);
    }

    /** Submits jobs while nobody works, and returns when all workers have read them. */
    void fill(int count, int bytes) throws Exception {
        enter();
        submitter.ask("fill " + count + " " + bytes);
        askAll(workers, "open " + count);
    }

    /** Works on the jobs of {@link #fill} until all outcomes are stored, and returns the jobs a second. */
    double drain(int count, int slots) throws Exception {
        long begin = System.nanoTime();
        work(workers, slots);
        awaitHandled(count);
        askAll(workers, "stop");
        return count * 1e9 / (System.nanoTime() - begin);
    }

    /** Lets the workers take parents and other jobs, until their processes end. */
    void workOnFlows(int slots) throws Exception {
        enter();
        work(workers, slots);
        askAll(workers, "parents");
    }

    private void enter() throws Exception {
        submitter.ask(use);
        askAll(workers, use);
    }

    private double runAndStop(int inFlight, Duration time) throws Exception {
        double perSecond = Double.parseDouble(submitter.ask("run " + inFlight + " " + time.toMillis()));
        askAll(workers, "stop");
        return perSecond;
    }

    /** Waits until so many handlers have begun, or the processes reach their time limit. */
    private void awaitHandled(int count) throws Exception {
        while (askAll(workers, "handled") < count) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static void work(List<LineProcess> some, int slots) throws Exception {
        for (int index = 0; index < some.size(); index++) {
            some.get(index).ask("work " + slots + " " + index + " " + some.size());
        }
    }

    /** Returns the sum of the answers. */
    private static double askAll(List<LineProcess> some, String line) throws Exception {
        for (LineProcess process : some) {
            process.write(line);
        }
        double sum = 0;
        for (LineProcess process : some) {
            sum += Double.parseDouble(process.read());
        }
        return sum;
    }
}
