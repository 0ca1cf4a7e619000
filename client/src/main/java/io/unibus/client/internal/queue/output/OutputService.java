package io.unibus.client.internal.queue.output;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Takes what handlers emit, and offers it to the room from the first part on. Thread-safe; it ends with the room's calls. */
final class OutputService {
    private static final int MAX_FOLLOWERS = 1_024;

    /** The time that followers get for the last parts of a run, if the client closes right after it. */
    private static final long LINGER = Duration.ofMillis(500).toNanos();

    private final QueueLog log;
    private final OutputStore store;
    private final LeaseClock clock;
    private volatile long idleAt;

    @GuardedBy("this")
    private boolean isOffered;

    OutputService(QueueLog log) {
        this.log = log;
        this.store = new OutputStore(log.host().runtime());
        this.clock = new LeaseClock(log.host().runtime(), log.host().runtime()::signal);
    }

    OutputEmitter emitterOf(RunKey run, CompletableFuture<?> end) {
        OutputBuffer buffer = new OutputBuffer(run);
        AtomicBoolean hasEmitted = new AtomicBoolean();
        return (step, stepTry, type, bytes) -> {
            if (stepTry < 0) {
                throw new MalformedException("step", "the number of its try must not be negative");
            }
            Optional<BinaryId> digest = step.isEmpty()
                    ? Optional.empty()
                    : Optional.of(BinaryId.digestOf(step.getBytes(StandardCharsets.UTF_8)));
            EmittedPart part =
                    new EmittedPart(type, QueueLimits.copyOfSmall("a part of live output", bytes), digest, stepTry);
            if (!end.isDone()) {
                offer();
                store.add(buffer, part);
                if (!hasEmitted.getAndSet(true)) {
                    var unused = end.thenRun(() -> ended(buffer));
                }
            }
        };
    }

    private synchronized void offer() {
        if (!isOffered) {
            log.host()
                    .calls()
                    .serveHidden(
                            ServiceOffer.named(
                                            OutputQuery.serviceOf(log.writer().id()))
                                    .concurrency(MAX_FOLLOWERS),
                            call -> call.reply(
                                    MessageType.BYTES,
                                    store.awaitPage(OutputQuery.of(call.headers()))
                                            .toBytes()));
            isOffered = true;
        }
    }

    private void ended(OutputBuffer buffer) {
        idleAt = clock.now() + LINGER;
        store.end(buffer);
    }

    boolean isIdle() {
        return clock.isDue(idleAt);
    }
}
