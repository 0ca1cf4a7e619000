package io.unibus.client.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.unibus.client.internal.run.RunHost.Ended;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.job.JobFailureException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Polls the waits and spawns of one run whenever the {@link RunOrder} gives them a turn. Thread-safe. */
final class RunWaits {
    /** The errors that no handler may catch, since a replay may not repeat them. Both the fallback and the work would then run. */
    private static final Set<String> FATAL = Set.of("child-changed", "question-changed", "invalid-question");

    private final RunHost host;
    private final RunOrder order;
    private final StepBranches branches;
    private volatile boolean interruptsCancel = true;

    RunWaits(RunHost host, RunOrder order, StepBranches branches) {
        this.host = host;
        this.order = order;
        this.branches = branches;
    }

    /** Takes an interrupt of an operation's work for an ordinary error. */
    void failOnInterrupts() {
        interruptsCancel = false;
    }

    /** Runs a wait or a spawn. The poll gets the name to store. */
    <T> T await(String name, Kind kind, Function<String, Optional<Ended<T>>> poll) {
        if (kind != Kind.SPAWN) {
            RunUndos.requireOutsideUndoable(name, branches.enclosingSteps());
        }
        return await(order.begin(name, kind, branches.enclosingSteps(), RunOperation.PLAIN), stored -> {
            order.send();
            return poll.apply(stored);
        });
    }

    /** Waits until the next try of a step is due. */
    void pauseAfter(RunOperation step, FailedTry failed) {
        RunOperation pause = order.beginPause(step);
        boolean hasEnded = order.query(run -> run.past().isClosedBy(pause.id, RunEvent.Kind.END));
        await(pause, stored -> hasEnded ? Optional.of(new Ended<>(true, 0)) : host.pause(stored, failed.until()));
    }

    @CanIgnoreReturnValue
    private <T> T await(RunOperation operation, Function<String, Optional<Ended<T>>> poll) {
        Optional<Ended<T>> ended = Optional.empty();
        order.awaitTurn(operation);
        while (ended.isEmpty()) {
            try {
                ended = poll.apply(operation.stored);
            } catch (RuntimeException e) {
                RuntimeException thrown = e instanceof JobFailureException chosen && FATAL.contains(chosen.code())
                        ? order.fail(e, operation.outer)
                        : e;
                awaitTurnToThrow(operation, thrown, "");
                throw thrown;
            }
            ended.ifPresentOrElse(outcome -> order.done(operation, outcome.time()), () -> order.pending(operation));
            order.awaitTurn(operation);
        }
        return ended.get().value();
    }

    /** @param stored the stored form of the error, if a replay is to throw it again */
    void awaitTurnToThrow(RunOperation operation, Throwable thrown, String stored) {
        if (interruptsCancel && operation.refusal.isEmpty() && StepFailures.isInterrupt(thrown)) {
            order.interrupt(operation);
        } else {
            order.failed(operation, thrown, stored);
            order.awaitTurn(operation);
        }
    }
}
