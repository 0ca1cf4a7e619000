package io.unibus.node.audit;

import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangePosition;
import io.unibus.store.ChangeSource;
import io.unibus.store.Store;
import io.unibus.store.StoreChange;
import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.DaemonWorker;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log of a node, {@code DATA/audit.log}: one JSON object per line, without secrets. Thread-safe.
 *
 * <p>An {@code asked} line records who requested a change from this node, and the answer. A {@code changed} line
 * records a change that is in the store, whichever node or command made it.
 */
public final class AuditLog implements ChangeListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    static final long MAX_BYTES = 16L * 1024 * 1024;

    /** Limits the changes that wait to be written; of further ones only the number is written. */
    private static final int MAX_WAITING = 100_000;

    /** The time for which changes are gathered, so that writing them does not wake a thread for each. */
    private static final long GATHER_MILLIS = 100;

    private static final long CLOSE_SECONDS = 2;
    private static final long RETRY_MILLIS = 1_000;
    private static final Pattern REVISION = Pattern.compile("\"source\":\"([a-z]+)\",\"revision\":([0-9]+)\\}$");

    private final AuditFile file;
    private final String node;
    private final InstantSource clock;
    private final DaemonWorker writer = new DaemonWorker("audit-log");
    /** Writes the changes that wait, in their order. Guarded by itself. */
    private final List<Runnable> waiting = new ArrayList<>();
    /** The number of changes that were left out since the last write. Guarded by {@link #waiting}. */
    private long dropped;

    private AuditLog(AuditFile file, String node, InstantSource clock) {
        this.file = file;
        this.node = node;
        this.clock = clock;
    }

    /** Opens the audit log of a node. The file is created with the first line. */
    public static AuditLog ofNode(Path dataDirectory, String node, InstantSource clock) {
        return new AuditLog(new AuditFile(file(dataDirectory), MAX_BYTES), node, clock);
    }

    /** Opens the audit log of a data directory for a command on its host. Only the node rotates the file. */
    public static AuditLog ofCommand(Path dataDirectory, InstantSource clock) {
        return new AuditLog(new AuditFile(file(dataDirectory), Long.MAX_VALUE), "", clock);
    }

    private static Path file(Path dataDirectory) {
        return dataDirectory.resolve("audit.log");
    }

    /** Writes that the node has started, with its version, store and bus-auth mode. */
    public void started(String version, String store, String busAuth) {
        write("started", json -> {
            json.field("version", version);
            json.field("store", store);
            json.field("bus_auth", busAuth);
        });
    }

    /** Begins to write the changes of a store, from the last one in the log. Returns at once. */
    public void follow(Store store) {
        writer.execute(() -> {
            ChangePosition position = positionIn(file.existingFiles());
            position.revisions().forEach(this::startsAfter);
            follow(store, position);
        });
    }

    private void follow(Store store, ChangePosition position) {
        try {
            store.addChangeListener(this, position);
        } catch (StoreException e) {
            log.info("changes of the store cannot be audited yet, trying again: {}", e.getMessage());
            writer.after(RETRY_MILLIS, () -> follow(store, position));
        }
    }

    static ChangePosition positionIn(Path dataDirectory) {
        return positionIn(existingFiles(dataDirectory));
    }

    /** Returns the files of the log in a data directory, newest first. */
    static List<Path> existingFiles(Path dataDirectory) {
        return new AuditFile(file(dataDirectory), MAX_BYTES).existingFiles();
    }

    private static ChangePosition positionIn(List<Path> files) {
        ChangePosition position = ChangePosition.NONE;
        for (Path file : files) { // newest first: its revisions are the highest
            if (isComplete(position)) {
                break; // usually after the newest file
            }
            for (Map.Entry<ChangeSource, Long> found : lastRevisions(file).entrySet()) {
                if (position.in(found.getKey()).isEmpty()) {
                    position = position.with(found.getKey(), found.getValue());
                }
            }
        }
        return position;
    }

    private static boolean isComplete(ChangePosition position) {
        return position.in(ChangeSource.CHANGES).isPresent()
                || (position.in(ChangeSource.ROOMS).isPresent()
                        && position.in(ChangeSource.USERS).isPresent());
    }

    private static Map<ChangeSource, Long> lastRevisions(Path file) {
        Map<ChangeSource, Long> last = new EnumMap<>(ChangeSource.class);
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher matcher = REVISION.matcher(line);
                if (matcher.find()) {
                    last.put(ChangeSource.parse(matcher.group(1)), Long.parseLong(matcher.group(2)));
                }
            }
        } catch (IOException | MalformedException | NumberFormatException e) {
            log.warn(
                    "{} cannot be read to its end ({}): changes made while the node was down are not audited",
                    file,
                    e.getMessage());
        }
        return last;
    }

    /**
     * Writes that a change was requested.
     *
     * @param answer {@link AskedChange#DONE}, or the code of the problem that was answered
     * @param revision the revision of the store at which the change was made
     */
    public void asked(AskedChange.Asker requester, AskedChange change, String answer, OptionalLong revision) {
        write("asked", json -> change.write(json, requester, answer, revision));
    }

    /** Writes, in the background, the revision from which on changes of a source are reported. */
    @Override
    public void startsAfter(ChangeSource source, long revision) {
        writeInBackground("starts", json -> writeRevision(json, source, revision));
    }

    /** Writes, in the background, a change that is in the store. */
    @Override
    public void changed(StoreChange change) {
        writeInBackground("changed", json -> {
            json.field("what", change.kind().toString());
            change.room().ifPresent(id -> json.field("room", id.value()));
            change.endpoint().ifPresent(who -> json.field("endpoint", who.nkey()));
            change.role().ifPresent(role -> json.field("role", role));
            change.epoch().ifPresent(epoch -> json.field("epoch", epoch.number()));
            writeRevision(json, change.source(), change.revision());
        });
    }

    /** Writes the fields that {@link #REVISION} matches; they must be the last of a line. */
    private static void writeRevision(JsonWriter json, ChangeSource source, long revision) {
        json.field("source", source.toString());
        json.field("revision", revision);
    }

    private void writeInBackground(String kind, Consumer<JsonWriter> fields) {
        Instant time = clock.instant();
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                dropped++;
                return;
            }
            if (waiting.isEmpty()) {
                writer.after(GATHER_MILLIS, this::writeWaiting);
            }
            waiting.add(() -> write(time, kind, fields));
        }
    }

    private void writeWaiting() {
        List<Runnable> lines;
        long leftOut;
        synchronized (waiting) {
            lines = List.copyOf(waiting);
            leftOut = dropped;
            waiting.clear();
            dropped = 0;
        }
        lines.forEach(Runnable::run);
        if (leftOut > 0) {
            write("left-out", json -> json.field("count", leftOut));
        }
    }

    private void write(String kind, Consumer<JsonWriter> fields) {
        write(clock.instant(), kind, fields);
    }

    private void write(Instant time, String kind, Consumer<JsonWriter> fields) {
        file.append(JsonWriter.object(json -> {
            json.field("time", time.truncatedTo(ChronoUnit.MILLIS));
            if (!node.isEmpty()) {
                json.field("node", node);
            }
            json.field("kind", kind);
            fields.accept(json);
        }));
    }

    /** Writes the waiting changes, for at most {@value #CLOSE_SECONDS} s, and closes the file. */
    @Override
    public void close() {
        try {
            Future<?> last = writer.submit(this::writeWaiting);
            last.get(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | RejectedExecutionException e) {
            log.warn("some changes could not be written to the audit log before the node stopped");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writer.end();
        file.close();
    }
}
