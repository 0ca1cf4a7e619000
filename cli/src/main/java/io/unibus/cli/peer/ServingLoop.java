package io.unibus.cli.peer;

import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.client.UnibusClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The wait of a command that serves until a signal comes or its room is lost. */
public final class ServingLoop {
    private ServingLoop() {}

    /** Runs the start, and waits. Returns after a signal, and throws the reason why the room is lost. */
    public static void run(UnibusClient bus, StderrNotices notices, Runnable start) {
        AtomicReference<@Nullable RuntimeException> loss = new AtomicReference<>();
        notices.onEnd((lost, reason) -> {
            loss.set(reason);
            bus.stop();
        });
        List.of("TERM", "INT").forEach(signal -> ProcessSignals.handle(signal, bus::stop));
        start.run();
        bus.run();
        RuntimeException reason = loss.get();
        if (reason != null) {
            throw reason;
        }
    }
}
