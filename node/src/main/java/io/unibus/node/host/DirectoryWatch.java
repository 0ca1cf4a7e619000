package io.unibus.node.host;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.store.thread.PeriodicService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every second that the data directory still has the lock file and the streams that its node opened. Writes to
 * deleted files are lost when the node ends, and without the lock file another node could start there. It also checks
 * the jar. Closed by the node.
 */
public final class DirectoryWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DirectoryWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final List<String> WATCHED = List.of("lock", "jetstream");

    private final PeriodicService worker = new PeriodicService("data-directory-watch", log);
    private final Path directory;
    private final Consumer<FatalException> onLoss;
    private final Map<Path, Object> opened = new LinkedHashMap<>();
    private Optional<OwnJar> jar = Optional.empty();

    /**
     * @param onLoss is called at each check after a loss, on the thread of the watch, with the reason why the node cannot continue
     */
    public DirectoryWatch(Path directory, Consumer<FatalException> onLoss) {
        this.directory = directory;
        this.onLoss = onLoss;
    }

    /** Starts the watch with the files that exist now. */
    public void start() {
        for (String name : WATCHED) {
            Path path = directory.resolve(name);
            Object key = fileKey(path);
            if (key != null) {
                opened.put(path, key);
            }
        }
        jar = OwnJar.find();
        worker.repeat("the data directory", INTERVAL, () -> INTERVAL, this::check);
    }

    private void check() {
        if (jar.filter(OwnJar::isOverwritten).isPresent()) {
            onLoss.accept(new FatalException(
                    ExitCode.SOFTWARE,
                    jar.get().path()
                            + " was overwritten while this node ran from it: start the node again; to replace a"
                            + " jar, move the new one into its place"));
            return;
        }
        for (Map.Entry<Path, Object> file : opened.entrySet()) {
            if (!file.getValue().equals(fileKey(file.getKey()))) {
                onLoss.accept(new FatalException(
                        ExitCode.CONFIGURATION,
                        file.getKey()
                                + " was removed or replaced while this node used it, so the node could not store"
                                + " anything any more: restore the file, or a backup of it, and"
                                + " start the node again"));
                return;
            }
        }
    }

    /** Returns the device and inode; null when the file does not exist or cannot be read. */
    private static @Nullable Object fileKey(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
