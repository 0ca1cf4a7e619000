package io.unibus.cli.gateway;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells whether a program is frozen, and when it has ended. It asks the operating system and not the program, whose handlers may
 * compute for minutes. Runs until the program's end or an interrupt.
 */
final class ProgramWatch implements Runnable {
    /** The length of a stop from which the program counts as frozen. */
    private static final Duration FROZEN_AFTER = Duration.ofSeconds(3);

    private static final Duration INTERVAL = Duration.ofMillis(ProcessStatus.HAS_PROC ? 250 : 1_000);

    /** The time in which the gateway reads what a program wrote before its end. */
    private static final Duration LAST_LINES = Duration.ofSeconds(1);

    private final ProgramProcess program;
    private final Consumer<Boolean> setFrozen;
    private final Runnable onEnd;

    /** @param setFrozen called after each look at the program */
    ProgramWatch(ProgramProcess program, Consumer<Boolean> setFrozen, Runnable onEnd) {
        this.program = program;
        this.setFrozen = setFrozen;
        this.onEnd = onEnd;
    }

    /** Returns the watch of a program that has told its id; empty if that id means another process here, as in another container. */
    static Optional<Runnable> of(long pid, String space, Consumer<Boolean> setFrozen, Runnable onEnd) {
        return Optional.of(pid)
                .filter(id -> id > 0 && space.equals(ProcessStatus.ownSpace()))
                .flatMap(ProcessHandle::of)
                .map(handle -> new ProgramWatch(new ProgramProcess(handle), setFrozen, onEnd));
    }

    /** Waits until a process has ended, also if its parent does not collect it. */
    static void awaitEnd(ProcessHandle process) {
        try {
            new ProgramWatch(new ProgramProcess(process), frozen -> {}, () -> {}).watchUntilEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        try {
            watchUntilEnd();
            setFrozen.accept(false); // so that its jobs are given up at once
            Thread.sleep(LAST_LINES.toMillis());
            onEnd.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void watchUntilEnd() throws InterruptedException {
        Optional<ProcessStatus> last = Optional.empty();
        Duration stopped = Duration.ZERO;
        while (program.handle().isAlive()
                && last.filter(ProcessStatus::isZombie).isEmpty()) {
            Thread.sleep(INTERVAL.toMillis());
            Optional<ProcessStatus> status = program.status();
            // A traced or throttled program is stopped at most looks too, but uses the processor between them.
            boolean standsStill = status.filter(ProcessStatus::isStopped).isPresent() && status.equals(last);
            stopped = standsStill ? stopped.plus(INTERVAL) : Duration.ZERO;
            setFrozen.accept(stopped.compareTo(FROZEN_AFTER) >= 0);
            last = status;
        }
    }
}
