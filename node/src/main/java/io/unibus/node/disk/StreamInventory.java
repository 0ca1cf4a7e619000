package io.unibus.node.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.embeddednats.internal.StopRecord;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which streams of rooms a node without a cluster has had, which tells a lost stream from one that is yet to be created.
 * A stream is noted only after its folder was seen, so a crash makes none look lost. Thread-safe.
 */
final class StreamInventory {
    private static final Logger log = LoggerFactory.getLogger(StreamInventory.class);
    private static final StoredFormat FORMAT = new StoredFormat("streams", 1);

    private final Path store;
    private final Path file;

    @GuardedBy("this")
    private final Set<String> streams = new TreeSet<>();

    @GuardedBy("this")
    private Set<String> saved = Set.of();

    @GuardedBy("this")
    private boolean isLoaded;

    StreamInventory(Path store) {
        this.store = store;
        this.file = store.resolve("streams.json");
    }

    /**
     * Reads the file, unless that was done before.
     *
     * @throws FatalException when it is unreadable
     */
    synchronized void load() {
        if (isLoaded) {
            return;
        }
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(file));
            FORMAT.refusal(file.toString(), json).ifPresent(refusal -> {
                throw new FatalException(ExitCode.CONFIGURATION, refusal);
            });
            saved = Set.copyOf(json.strings("streams"));
            streams.addAll(saved);
        } catch (NoSuchFileException e) {
            // The store is new, or of an earlier release.
        } catch (IOException | IllegalArgumentException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    file + " cannot be read (" + e + "), so a lost stream could pass for an empty one. To do: check"
                            + " the disk, and the file's owner and mode. If the file is damaged, delete it",
                    e);
        }
        isLoaded = true;
    }

    /** Adds the streams of the server's last stop, which is all that an earlier release has noted. */
    synchronized void addStopped() throws IOException {
        load();
        if (Files.notExists(file)) {
            add(StopRecord.read(store).changedStreams());
        }
    }

    /** Adds the streams that exist now, and returns those that no longer do. Writes nothing. */
    synchronized List<String> findAbsent() throws IOException {
        load();
        Set<String> present = Set.copyOf(
                ReplicaFolder.in(store).stream().map(ReplicaFolder::stream).toList());
        add(present);
        return streams.stream().filter(stream -> !present.contains(stream)).toList();
    }

    @GuardedBy("this")
    private void add(Collection<String> names) {
        streams.addAll(names.stream().filter(StreamKinds::isOfRooms).toList());
    }

    /** Forgets a stream until it exists again. */
    synchronized void remove(String stream) {
        streams.remove(stream);
    }

    /** Writes the file if it is behind. After a failure, the next call does. */
    synchronized void save() {
        if (streams.equals(saved)) {
            return;
        }
        List<String> all = List.copyOf(streams);
        try {
            DurableFiles.rewritePrivate(file, JsonWriter.object(json -> {
                FORMAT.writeField(json);
                json.strings("streams", all);
            }));
            saved = Set.copyOf(all);
        } catch (IOException e) { // the checks of the disk report the cause
            log.debug("{} cannot be written", file, e);
        }
    }
}
