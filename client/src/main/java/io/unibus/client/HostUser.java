package io.unibus.client;

import com.sun.security.auth.module.UnixSystem;
import io.unibus.protocol.internal.disk.HostSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The operating system user of this process, who need not have an entry in the host's user database. */
public final class HostUser {
    private static final Path STATUS = Path.of("/proc/self/status");

    /** The line with the real, effective, saved and file system user ids; the effective one is used. */
    private static final Pattern UIDS = Pattern.compile("Uid:\\s+\\d+\\s+(\\d+).*");

    private HostUser() {}

    /** Returns the effective user id; -1 on Windows, which has none. */
    public static long id() {
        if (HostSystem.isWindows()) {
            return -1;
        }
        try {
            return Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1).stream()
                    .map(UIDS::matcher)
                    .filter(Matcher::matches)
                    .mapToLong(uids -> Long.parseLong(uids.group(1)))
                    .findFirst()
                    .orElseGet(HostUser::idByName);
        } catch (IOException e) {
            return idByName();
        }
    }

    /**
     * Returns the user id according to Java. Only used without {@code /proc}, since Java reports 0, which is root, for
     * a user without an entry.
     */
    private static long idByName() {
        return new UnixSystem().getUid();
    }

    /** Returns the user's name, or the user id when there is none. */
    public static String name() {
        String name = System.getProperty("user.name", "?");
        return name.equals("?") ? "uid " + id() : name;
    }
}
