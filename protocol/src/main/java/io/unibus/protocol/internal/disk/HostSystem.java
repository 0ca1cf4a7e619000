package io.unibus.protocol.internal.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A family of operating systems, with its rules for naming and renaming files. */
public enum HostSystem {
    UNIX,
    WINDOWS;

    private static final int RENAME_ATTEMPTS = 200;
    private static final Duration RENAME_PAUSE = Duration.ofMillis(10);

    public static HostSystem current() {
        return File.separatorChar == '\\' ? WINDOWS : UNIX;
    }

    public static boolean isWindows() {
        return current() == WINDOWS;
    }

    /** Returns a name without separators as a file can have it. Windows forbids some characters, and takes some names for devices. */
    public String legalName(String name) {
        return this == UNIX
                ? name
                : name.replaceAll("[<>\"|?*]|[. ]$", "_")
                        .replaceFirst("(?i)^(CON|CONIN\\$|CONOUT\\$|PRN|AUX|NUL|(COM|LPT)[0-9¹²³]) *(\\.|$)", "_$0");
    }

    /** Renames a file atomically, and replaces the target. */
    public void rename(Path source, Path target) throws IOException {
        repeatWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    interface FileChange {
        void run() throws IOException;
    }

    /** Makes a change that Windows refuses while a reader or a virus scanner has the file open. Gives up after about two seconds. */
    void repeatWhileInUse(FileChange change) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (FileSystemException e) {
                if (this == UNIX || e instanceof NoSuchFileException || attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(RENAME_PAUSE.toNanos());
            }
        }
    }
}
