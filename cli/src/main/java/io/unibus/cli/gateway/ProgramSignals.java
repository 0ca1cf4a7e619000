package io.unibus.cli.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.terminal.ProcessSignals;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Leaves the signals that stop a whole service to the program, which needs its gateway to finish its work. Thread-safe.
 *
 * <p>A program that shares the gateway's process group may also end the gateway by a signal to it alone. A signal does not say who
 * else got it, so an idle child, the witness, shows that: it dies of a signal to the group. Otherwise it ends with this process.
 */
final class ProgramSignals {
    /** Set by the packages. Any other program that gives the gateway a group of its own may rely on a signal to end it. */
    private static final String IGNORE_VARIABLE = "GATEWAY_IGNORE_SIGNALS";

    /** The time within which a service manager has sent its signals to all processes. */
    private static final Duration SPREAD = Duration.ofMillis(500);

    @GuardedBy("this")
    private Process witness;

    @GuardedBy("this")
    private long ignoresUntil = System.nanoTime();

    private ProgramSignals(Process witness) {
        this.witness = witness;
    }

    /** Handles the signals for the rest of this process. */
    static void leaveTo(ProgramProcess program) {
        if ("1".equals(System.getenv(IGNORE_VARIABLE))) {
            StopSignals.EXIT_CODES.keySet().forEach(name -> ProcessSignals.handle(name, () -> {}));
        } else if (OperatingSystem.isUnix() && !program.hasDetachedGateway()) {
            startWitness().map(ProgramSignals::new).ifPresent(ProgramSignals::install);
        }
    }

    private static Optional<Process> startWitness() {
        try {
            return Optional.of(ChildPrograms.builder("/bin/cat").start());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void install() {
        StopSignals.EXIT_CODES.forEach((name, code) -> ProcessSignals.handle(name, () -> {
            if (!hasReachedGroup()) {
                Runtime.getRuntime().exit(code);
            }
        }));
    }

    private synchronized boolean hasReachedGroup() {
        try {
            boolean isRepeated = System.nanoTime() - ignoresUntil < 0; // it may have come while there was no witness
            if (!witness.waitFor(isRepeated ? 0 : SPREAD.toMillis(), TimeUnit.MILLISECONDS)) {
                return isRepeated;
            }
            witness = startWitness().orElse(witness);
            ignoresUntil = System.nanoTime() + SPREAD.toNanos();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
