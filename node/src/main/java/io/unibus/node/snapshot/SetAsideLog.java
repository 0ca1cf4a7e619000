package io.unibus.node.snapshot;

import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.node.audit.AuditSummary;
import io.unibus.node.host.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An audit log that was written before a restore, and the directory that it is in now. */
record SetAsideLog(Path directory, AuditSummary lines) {
    /**
     * Reads the logs in a data directory, in its subdirectories, as on a mount point, and in its siblings with names like
     * {@code NAME.old}. Leaves out those that anybody but root, this user or the directory's owner could have written.
     *
     * @param warnings is told of each log that is left out
     */
    static List<SetAsideLog> around(Path dataDir, Consumer<String> warnings) {
        List<SetAsideLog> logs = new ArrayList<>();
        Set<Path> seen = new HashSet<>();
        for (Path directory : candidates(dataDir, warnings)) {
            try {
                if (!Files.isExecutable(directory)) {
                    throw new IOException("this user may not look there");
                }
                List<Path> files = AuditSummary.filesIn(directory);
                if (!files.isEmpty()) {
                    requireTrusted(directory, files, dataDir);
                    if (seen.add(directory.toRealPath())) {
                        logs.add(new SetAsideLog(directory, AuditSummary.of(files)));
                    }
                }
            } catch (IOException e) {
                String reason = e.getClass() == IOException.class ? String.valueOf(e.getMessage()) : e.toString();
                warnings.accept("no audit log in " + directory + " is used: " + reason);
            }
        }
        return logs;
    }

    private static List<Path> candidates(Path dataDir, Consumer<String> warnings) {
        List<Path> found = new ArrayList<>();
        try {
            if (Files.isDirectory(dataDir)) {
                found.add(dataDir);
                found.addAll(directoriesIn(dataDir, ".*"));
            }
            found.addAll(siblingsOf(dataDir));
            if (Files.isSymbolicLink(dataDir)) {
                found.addAll(siblingsOf(dataDir.toRealPath()));
            }
        } catch (IOException e) {
            warnings.accept("old audit logs cannot be looked for: " + e);
        }
        return found;
    }

    private static List<Path> siblingsOf(Path dataDir) throws IOException {
        Path parent = dataDir.getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            return List.of();
        }
        String name = String.valueOf(dataDir.getFileName());
        return directoriesIn(parent, Pattern.quote(name) + "[._-].+").stream()
                .flatMap(sibling -> Stream.of(sibling, sibling.resolve(name))) // mv goes into a directory that exists
                .filter(Files::isDirectory)
                .toList();
    }

    private static List<Path> directoriesIn(Path parent, String names) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(names))
                    .filter(file -> Files.isDirectory(file) && !DataDirectory.isPlaceholder(file))
                    .sorted()
                    .toList();
        }
    }

    private static void requireTrusted(Path directory, List<Path> files, Path dataDir) throws IOException {
        long nodeUser = Files.exists(dataDir) ? SecretFile.ownerOf(dataDir) : HostUser.id();
        List<Long> trusted = List.of(0L, HostUser.id(), nodeUser);
        Set<PosixFilePermission> ofOthers = Set.of(PosixFilePermission.OTHERS_WRITE);
        requireTrusted(directory, trusted, ofOthers);
        Path parent = directory.getParent();
        if (parent != null && !directory.equals(dataDir) && directory.endsWith(String.valueOf(dataDir.getFileName()))) {
            requireTrusted(parent, trusted, ofOthers);
        }
        for (Path file : files) {
            if (!Files.isRegularFile(file)) {
                throw new IOException(file + " is no regular file");
            }
            requireTrusted(file, trusted, Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE));
        }
    }

    private static void requireTrusted(Path path, List<Long> users, Set<PosixFilePermission> forbidden)
            throws IOException {
        long linkOwner = ((Number) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS)).longValue();
        if (!users.contains(linkOwner) || !users.contains(SecretFile.ownerOf(path))) {
            throw new IOException(path + " belongs to another user");
        }
        if (!Collections.disjoint(Files.getPosixFilePermissions(path), forbidden)) {
            throw new IOException("other users may write to " + path);
        }
    }
}
