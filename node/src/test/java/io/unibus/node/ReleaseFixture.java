package io.unibus.node;

import io.unibus.client.Identity;
import io.unibus.node.config.NodeOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * An unpacked copy of what a release really stored. {@code dev/make-release-fixtures} makes the archives, and says what
 * is in them.
 *
 * @param store {@code sqlite} or {@code kv}, {@code dev} for the folder of {@code unibus dev}, or {@code handlers} for the parked
 *     handlers in SQLite
 */
public record ReleaseFixture(String store, Path directory) {
    /**
     * The answer of the release to a GET, with bus-auth {@code off}.
     *
     * @param caller the name of one of the fixture's people
     */
    public record Answer(String caller, String path, int status, String body) {}

    /** Unpacks the fixture of a release, such as {@code 0.0}, into a directory. Only this user may read the files. */
    public static ReleaseFixture unpack(String version, String store, Path directory) {
        String archive = "/releases/" + version + "/" + store + ".zip";
        InputStream packed = Objects.requireNonNull(ReleaseFixture.class.getResourceAsStream(archive), archive);
        for (int part = 1; ReleaseFixture.class.getResource(archive + "." + part) != null; part++) {
            packed = new SequenceInputStream(packed, ReleaseFixture.class.getResourceAsStream(archive + "." + part));
        }
        try (ZipInputStream zip = new ZipInputStream(packed)) {
            Files.createDirectories(directory);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
                Files.setPosixFilePermissions(
                        file, PosixFilePermissions.fromString(entry.isDirectory() ? "rwx------" : "rw-------"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ReleaseFixture(store, directory);
    }

    public Path dataDir() {
        return directory.resolve("data");
    }

    /** Returns the snapshot that the release exported. */
    public Path snapshot() {
        return directory.resolve("snapshot.unibus");
    }

    /** Returns the seed file of alice (an admin), bob, carol or dave (revoked). */
    public Path seed(String name) {
        return directory.resolve("people").resolve(name + ".seed");
    }

    public Identity identity(String name) {
        return Identity.load(seed(name));
    }

    public List<Answer> answers() {
        try {
            return Files.readAllLines(directory.resolve("answers.tsv")).stream()
                    .map(line -> line.split("\t", 4))
                    .map(words -> new Answer(words[0], words[1], Integer.parseInt(words[2]), words[3]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a node of this build on the data directory, with the name and the options that the release had. */
    public TestNode startNode() {
        String kind = store.equals("handlers") ? "sqlite" : store;
        return TestNode.start(
                dataDir(), Map.of(NodeOption.NAME, "fixture", NodeOption.STORE, kind, NodeOption.BUS_AUTH, "off"));
    }
}
