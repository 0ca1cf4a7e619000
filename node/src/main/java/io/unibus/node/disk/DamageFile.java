package io.unibus.node.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the damage to this node's disk across restarts, since the server drops what it cannot read and then looks whole. If the
 * file cannot be written, the damage is still known until the node ends. Thread-safe; reading never waits for the disk.
 */
public final class DamageFile {
    private static final Logger log = LoggerFactory.getLogger(DamageFile.class);
    private static final StoredFormat FORMAT = new StoredFormat("damage", 1);
    private static final int MAX_FAULTS = 256;

    private final Path file;
    private final InstantSource clock;
    private final Map<String, DamageEntry> entries = new ConcurrentSkipListMap<>();
    private volatile Runnable listener = () -> {};

    @GuardedBy("this")
    private boolean isLoaded;

    /** @param store the directory of the server's store, with which the file is moved and deleted */
    DamageFile(Path store, InstantSource clock) {
        this.file = store.resolve("damage.json");
        this.clock = clock;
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
            json.objects("streams").stream()
                    .map(DamageEntry::parse)
                    .forEach(entry -> entries.put(entry.stream(), entry));
        } catch (NoSuchFileException e) {
            // No damage is known.
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    file + " cannot be read (" + e + "), so damaged data could pass for whole. To do: check the disk,"
                            + " and the file's owner and mode. If the file is damaged, give a node of a cluster a new"
                            + " disk, or restore a backup of a single node. To forget the earlier damage instead, delete"
                            + " the file",
                    e);
        }
        isLoaded = true;
    }

    /** Sets what runs after each change. */
    public void onChange(Runnable next) {
        listener = next;
    }

    public List<DamageEntry> entries() {
        return List.copyOf(entries.values());
    }

    public Optional<DamageEntry> find(String stream) {
        return Optional.ofNullable(entries.get(stream));
    }

    /** Adds the faults that are not known yet, and returns whether there were any. */
    public synchronized boolean add(String stream, List<FileFault> faults) {
        Optional<DamageEntry> known = find(stream).filter(entry -> entry.phase() != Phase.COPYING);
        List<FileFault> all = new ArrayList<>(faults);
        known.ifPresent(entry -> all.removeIf(entry::covers));
        if (all.isEmpty()) {
            return false;
        }
        known.ifPresent(entry -> all.addAll(entry.phase() == Phase.ACCEPTED ? all.size() : 0, entry.faults()));
        Phase phase = known.map(DamageEntry::phase)
                .filter(it -> it == Phase.LOST
                        && faults.stream()
                                .allMatch(fault ->
                                        !fault.hasRecords() || known.get().covers(fault)))
                .orElse(Phase.DAMAGED);
        DamageEntry entry = new DamageEntry(stream, all, clock.instant().truncatedTo(ChronoUnit.MILLIS), phase);
        entries.put(
                stream,
                all.size() <= MAX_FAULTS
                        ? entry
                        : new DamageEntry(stream, List.of(entry.summary()), entry.foundAt(), phase));
        return true;
    }

    public synchronized void change(String stream, Phase phase) {
        entries.computeIfPresent(stream, (name, entry) -> entry.in(phase));
        save();
    }

    /** Changes the phase of an entry, unless that has changed meanwhile. */
    public synchronized void change(DamageEntry entry, Phase phase) {
        if (phase != entry.phase() && entries.replace(entry.stream(), entry, entry.in(phase))) {
            save();
        }
    }

    /** Forgets damage, unless more was found meanwhile. */
    public synchronized boolean remove(DamageEntry entry) {
        boolean isRemoved = entries.remove(entry.stream(), entry);
        if (isRemoved) {
            save();
        }
        return isRemoved;
    }

    /** Writes the entries, without that of the database: it shows its damage at each check, and may be restored meanwhile. */
    synchronized void save() {
        listener.run();
        List<DamageEntry> streams = entries().stream()
                .filter(entry -> !entry.stream().equals(DamageEntry.DATABASE))
                .toList();
        try {
            DurableFiles.rewritePrivate(file, JsonWriter.object(json -> {
                FORMAT.writeField(json);
                json.array("streams", streams, DamageEntry::writeFields);
            }));
        } catch (IOException e) {
            log.warn("{} cannot be written, so a restart may forget the damage: {}", file, e.toString());
        }
    }
}
