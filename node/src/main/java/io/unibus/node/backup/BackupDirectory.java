package io.unibus.node.backup;

import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The backups of one node in a directory, named like {@code a-20261121T085000Z.unibus}. A file has such a name only once
 * it was verified. The name of a backup that lacks a history or a record ends with {@code .unibus.partial}.
 * Other files, such as the backups of other nodes, are never touched. Not thread-safe.
 */
final class BackupDirectory {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);
    private static final String SUFFIX = ".unibus";
    private static final String PARTIAL_SUFFIX = SUFFIX + ".partial";

    private final Path path;
    private final String prefix;
    private final Path unverified;

    /** Lists the backups in the order of their making, which their names do not show after a wrong clock. */
    private final Path order;

    BackupDirectory(Path path, String node) {
        this.path = path;
        this.prefix = node + "-";
        this.unverified = path.resolve("." + node + ".unverified");
        this.order = path.resolve("." + node + ".order");
    }

    /** A verified backup, which is partial if any history or record has failed. */
    record Added(Path file, List<HistoryFailure> failures) {}

    /** Returns the time in the name of the complete backup that was made last. */
    Optional<Instant> newest() throws IOException {
        return complete().stream().reduce((earlier, later) -> later).flatMap(name -> timeOf(name, SUFFIX));
    }

    /**
     * Returns the names of the complete backups in the order of their making. Those of unknown order come first, unless they
     * are dated after the last known one, as when a release that keeps no list has made them since.
     */
    private List<String> complete() throws IOException {
        List<String> known = Files.exists(order) ? Files.readAllLines(order, StandardCharsets.ISO_8859_1) : List.of();
        String last = known.isEmpty() ? "" : known.get(known.size() - 1);
        return names().stream()
                .filter(name -> timeOf(name, SUFFIX).isPresent())
                .sorted(Comparator.<String>comparingInt(name -> known.contains(name) || name.compareTo(last) < 0
                                ? known.lastIndexOf(name)
                                : known.size())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /**
     * Writes a backup, verifies it as {@code unibus snapshot verify} does, and only then gives it its name.
     */
    Added add(Instant time, BackupSource source, ProgressListener progress) throws IOException {
        if (!Files.isDirectory(path)) {
            FileAccess.createDirectories(path);
        }
        try {
            write(source, progress);
            try (SnapshotFile snapshot = SnapshotFile.open(unverified, SnapshotFile.Coding.PLAIN, progress)) {
                Integrity.require(snapshot);
                List<HistoryFailure> failures = snapshot.summary().failures();
                Path file = fileOf(time, failures.isEmpty() ? SUFFIX : PARTIAL_SUFFIX);
                if (failures.isEmpty()) {
                    List<String> names = new ArrayList<>(complete());
                    names.add(String.valueOf(file.getFileName()));
                    DurableFiles.rewritePrivate(order, String.join("\n", names).getBytes(StandardCharsets.ISO_8859_1));
                }
                DurableFiles.publish(unverified, file);
                return new Added(file, failures);
            }
        } finally {
            Files.deleteIfExists(unverified);
        }
    }

    private void write(BackupSource source, ProgressListener progress) throws IOException {
        try (FileChannel file = FileAccess.openDraft(unverified)) {
            source.write(new SpaceGuard(Channels.newOutputStream(file), Files.getFileStore(path)), progress);
            file.force(true);
        }
    }

    /** Deletes the oldest complete backups beyond a number. */
    void trim(int keep) throws IOException {
        List<String> names = complete();
        for (String name : names.subList(0, Math.max(0, names.size() - keep))) {
            Files.deleteIfExists(path.resolve(name));
        }
    }

    /** Deletes the partial backups, except for the backup just made. */
    void deletePartialsExcept(Path made) throws IOException {
        for (String name : names()) {
            if (timeOf(name, PARTIAL_SUFFIX).isPresent() && !made.endsWith(name)) {
                Files.deleteIfExists(path.resolve(name));
            }
        }
    }

    private List<String> names() throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    /** Returns a free name. The clock may stand still, or repeat a second. */
    private Path fileOf(Instant time, String suffix) {
        return Stream.iterate(time, taken -> taken.plusSeconds(1))
                .map(named -> path.resolve(prefix + TIME.format(named) + suffix))
                .filter(file -> !Files.exists(file))
                .findFirst()
                .orElseThrow();
    }

    private Optional<Instant> timeOf(String name, String suffix) {
        if (!name.startsWith(prefix) || !name.endsWith(suffix)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    TIME.parse(name.substring(prefix.length(), name.length() - suffix.length()), Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
