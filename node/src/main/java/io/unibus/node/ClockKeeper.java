package io.unibus.node;

import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.keeper.NodeClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the {@link NodeClock} once a second, and keeps its memory in a file. Thread-safe; closed by whoever started it. */
final class ClockKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClockKeeper.class);
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);
    private static final Duration SAVE_PAUSE = Duration.ofMinutes(1);

    private final PeriodicService worker = new PeriodicService("clock", log);
    private final NodeClock clock;
    private final Path file;
    private final Supplier<Collection<Duration>> offsets;

    ClockKeeper(NodeClock clock, Path dataDirectory, Supplier<Collection<Duration>> offsets) {
        this.clock = clock;
        this.file = dataDirectory.resolve("clock.latest");
        this.offsets = offsets;
    }

    void start() {
        load();
        save();
        worker.repeat("the clock", CHECK_PAUSE, () -> CHECK_PAUSE, () -> clock.check(offsets.get()));
        worker.repeat("the file of the clock", SAVE_PAUSE, () -> SAVE_PAUSE, this::save);
    }

    private void load() {
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            if (lines.size() == 3) {
                clock.resume(new NodeClock.Memory(
                        Instant.parse(lines.get(0)), Instant.parse(lines.get(1)), Duration.parse(lines.get(2))));
            }
        } catch (IOException | DateTimeParseException e) {
            log.warn("{} cannot be read, so the clock of this host is taken to be right: {}", file, e.getMessage());
        }
    }

    private void save() {
        NodeClock.Memory memory = clock.memory();
        String text = memory.proven() + "\n" + memory.candidate() + "\n" + memory.served() + "\n";
        try {
            DurableFiles.rewritePrivate(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) { // an older time only delays deletions
            log.debug("{} was not written: {}", file, e.getMessage());
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
