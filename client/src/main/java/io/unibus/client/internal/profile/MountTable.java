package io.unibus.client.internal.profile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells whether a file is on a read-only mount. Java's own answer misses a bind mount from the device of its parent directory. */
final class MountTable {
    private static final Path OF_LINUX = Path.of("/proc/self/mounts");
    private static final Pattern ENTRY = Pattern.compile("(?m)^\\S* (/\\S*) \\S+ (ro|rw)\\b");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private MountTable() {}

    static boolean isReadOnly(Path file) throws IOException {
        return Files.exists(OF_LINUX)
                ? isReadOnly(file.toRealPath(), new String(Files.readAllBytes(OF_LINUX), StandardCharsets.UTF_8))
                : Files.getFileStore(file).isReadOnly();
    }

    /** Judges by the innermost mount above a file, and by the last of those at one place. */
    static boolean isReadOnly(Path file, String table) {
        int longest = 0;
        boolean isReadOnly = false;
        Matcher entry = ENTRY.matcher(table);
        while (entry.find()) {
            String place = ESCAPE.matcher(entry.group(1))
                    .replaceAll(
                            code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
            if (place.length() >= longest && (place.equals("/") || (file + "/").startsWith(place + "/"))) {
                longest = place.length();
                isReadOnly = entry.group(2).equals("ro");
            }
        }
        return isReadOnly;
    }
}
