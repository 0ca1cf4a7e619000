package io.unibus.client.internal.queue.output;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.queue.output.ShownParts.FetchedPart;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.OutputPart;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The parts that a follower has fetched for its program, and the marks for the next one. Thread-safe. */
final class UnreadParts {
    private final ClientRuntime runtime;

    @GuardedBy("this")
    private final Deque<FetchedPart> parts = new ArrayDeque<>();

    @GuardedBy("this")
    private final ShownParts shown = new ShownParts();

    /** The rest of the parts that one fetched part has caused. */
    @GuardedBy("this")
    private final Deque<OutputPart> ready = new ArrayDeque<>();

    @GuardedBy("this")
    private CompletableFuture<Boolean> news = new CompletableFuture<>();

    @GuardedBy("this")
    private int weight;

    @GuardedBy("this")
    private boolean isRestarted;

    @GuardedBy("this")
    private boolean hasGap;

    /** The run that has lost parts since the last one that arrived. */
    @GuardedBy("this")
    private Optional<JobRun> lostIn = Optional.empty();

    @GuardedBy("this")
    private boolean hasEnded;

    UnreadParts(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    synchronized void markRestart() {
        isRestarted = true;
    }

    /** Notes that parts may be missing, if there were any. */
    synchronized void markGap() {
        hasGap = true;
    }

    /** Notes a gap of which the program must learn even if no part follows it. */
    synchronized void markLoss(JobRun run) {
        hasGap = true;
        lostIn = Optional.of(run);
    }

    synchronized void add(EmittedPart part, JobRun run) {
        parts.add(new FetchedPart(part, run, isRestarted, hasGap));
        weight += part.weight();
        isRestarted = false;
        hasGap = false;
        lostIn = Optional.empty();
        news.complete(true);
    }

    synchronized boolean isFull() {
        return weight >= OutputPage.MAX_WEIGHT;
    }

    synchronized void end() {
        lostIn.ifPresent(run -> add(new EmittedPart(MessageType.TEXT, new byte[0]), run));
        hasEnded = true;
        news.complete(true);
    }

    synchronized void discard() {
        end();
        parts.clear();
        ready.clear();
        weight = 0;
    }

    /** Waits for a part or the end, and returns false if the limit has passed first. */
    boolean await(Duration limit) {
        CompletableFuture<Boolean> event = new CompletableFuture<>();
        synchronized (this) {
            if (hasEnded || !parts.isEmpty() || !ready.isEmpty()) {
                return true;
            }
            news = event;
        }
        return runtime.await(event, limit);
    }

    /** Takes the next part, and runs an action if that has made space for a page. */
    Optional<OutputPart> take(Runnable onSpace) {
        OutputPart next;
        boolean madeSpace;
        synchronized (this) {
            boolean wasFull = isFull();
            if (ready.isEmpty() && !parts.isEmpty()) {
                weight -= parts.element().part().weight();
                ready.addAll(shown.show(parts.remove()));
            }
            next = ready.poll();
            madeSpace = wasFull && !isFull();
        }
        if (madeSpace) {
            onSpace.run();
        }
        return Optional.ofNullable(next);
    }
}
