package io.unibus.cli.gateway;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;

/**
 * Gives a gateway Linux's batch policy while it has many requests at once. A thread that is woken then lets the running one finish,
 * so both work on several requests in a row, which saves processor time. A quiet gateway keeps the normal policy,
 * since lone calls on a busy host would take twice as long. Used by one thread, which ends with the gateway.
 */
final class BatchScheduling {
    private static final long TICK_MILLIS = 250;
    private static final int BUSY_REQUESTS_PER_TICK = 50;
    private static final int QUIET_TICKS = 4;
    private static final int MAX_FAILURES = 5;
    private static final int CHRT_SECONDS = 5;

    /** Sets the policy of all threads of this process. */
    interface PolicySetter {
        /** Returns false if it has failed, as when a thread has ended meanwhile. */
        boolean set(boolean isBatch) throws InterruptedException;
    }

    private final PolicySetter policy;
    private long seenRequests;
    private int quietTicks = QUIET_TICKS;
    private int failures;
    private boolean hasSucceeded;
    private boolean isBatch;

    BatchScheduling(PolicySetter policy) {
        this.policy = policy;
    }

    /** Begins to watch a gateway, and returns it. */
    static Gateway watching(Gateway gateway) {
        DaemonThreads.start("gateway-scheduling", () -> new BatchScheduling(BatchScheduling::runChrt).follow(gateway));
        return gateway;
    }

    private void follow(Gateway gateway) {
        if (!ProcessStatus.hasNormalPolicy()) {
            return; // this is not Linux, or the operator has chosen one
        }
        try {
            do {
                Thread.sleep(TICK_MILLIS);
            } while (tick(gateway.overlappedRequests()) && (isBatch || !gateway.isClosed()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes the count of overlapped requests, and returns false if the policy cannot be set on this host. */
    boolean tick(long requests) throws InterruptedException {
        quietTicks = requests - seenRequests >= BUSY_REQUESTS_PER_TICK ? 0 : Math.min(quietTicks + 1, QUIET_TICKS);
        seenRequests = requests;
        boolean wantsBatch = quietTicks < QUIET_TICKS;
        if (wantsBatch != isBatch || failures > 0) { // a failure may have changed some threads
            isBatch = wantsBatch;
            failures = policy.set(wantsBatch) ? 0 : failures + 1;
            hasSucceeded |= failures == 0;
        }
        return hasSucceeded || failures < MAX_FAILURES;
    }

    private static boolean runChrt(boolean isBatch) throws InterruptedException {
        String pid = String.valueOf(ProcessHandle.current().pid());
        try {
            Process chrt = ChildPrograms.builder(
                            "chrt", "--all-tasks", isBatch ? "--batch" : "--other", "--pid", "0", pid)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            try {
                return chrt.waitFor(CHRT_SECONDS, TimeUnit.SECONDS) && chrt.exitValue() == 0;
            } finally {
                chrt.destroyForcibly();
            }
        } catch (IOException e) {
            return false;
        }
    }
}
