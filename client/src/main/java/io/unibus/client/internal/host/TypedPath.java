package io.unibus.client.internal.host;

import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads a path that was typed as for a shell, in a place where no shell expands it. */
public final class TypedPath {
    private static final Pattern HOME = Pattern.compile("(?s)(?:~|\\$HOME|\\$\\{HOME})(/.*)?");
    private static final Pattern FOR_A_SHELL = Pattern.compile("^~|(^|/)\\$[{(A-Z_]");

    private TypedPath() {}

    /**
     * Replaces a leading {@code ~} or {@code $HOME} by the home directory.
     *
     * @param environment has {@code HOME}; without it, the home directory of the account applies
     * @throws UnclearTextException for {@code ~user} and other variables, or when there is no home directory
     */
    public static String expand(String path, Map<String, String> environment) throws UnclearTextException {
        String slashed = path.replace(File.separatorChar, '/');
        boolean isInHome = HOME.matcher(slashed).matches();
        String rest = isInHome ? slashed.replaceFirst("^[^/]*", "") : path;
        if (FOR_A_SHELL.matcher(rest).find()) {
            throw new UnclearTextException("only ~/ and $HOME/ are expanded, at the start: write the whole path");
        }
        return isInHome ? home(environment) + rest : path;
    }

    /** Returns whether a path ends in a slash, which a {@code Path} would drop, and names no directory. */
    public static boolean isMissingDirectory(String path) {
        return (path.endsWith("/") || path.endsWith(File.separator)) && !new File(path).isDirectory();
    }

    public static String explainSlash(String path) {
        return path + " ends in a slash, but there is no such directory: name a file, or create the directory";
    }

    /**
     * Returns the path of what may be a file.
     *
     * @throws IllegalArgumentException when it {@linkplain #isMissingDirectory names a missing directory}
     */
    public static Path toFile(String path) {
        if (isMissingDirectory(path)) {
            throw new IllegalArgumentException(explainSlash(path));
        }
        return Path.of(path);
    }

    private static String home(Map<String, String> environment) throws UnclearTextException {
        String variable = environment.getOrDefault("HOME", "");
        String home = variable.isEmpty() ? System.getProperty("user.home", "") : variable;
        if (home.isEmpty() || home.equals("?")) { // the JVM's word for an account without an entry
            throw new UnclearTextException("this user has no home directory: write the whole path");
        }
        return home;
    }
}
