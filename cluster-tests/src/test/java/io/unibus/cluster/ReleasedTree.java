package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** Provides the built source tree of the last release. Tests only read it. */
final class ReleasedTree {
    static final String VERSION = "0.3.0";

    private static final String COMMIT = "30164f1";
    private static final String PROPERTY = "unibus.release.tree";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    /** The release gets the copies of nats-server that this build has fetched, and checks them against its own lock. */
    private static final String BUILD = """
            root=$1 commit=$2 tree=$3
            rm -rf "$tree"
            mkdir -p "$tree"
            git -C "$root" archive "$commit" | tar -x -m -C "$tree"
            cp -R "$root/embedded-nats/.nats-server" "$tree/embedded-nats/"
            mvn -B -q -f "$tree/pom.xml" -pl node -am -Plauncher package
            env -u UNIBUS_JAR "$tree/bin/unibus" version # records class data
            touch "$tree/built"
            """;

    private ReleasedTree() {}

    /** Returns the tree that the property {@value #PROPERTY} names, or else builds one from git, once, in {@code target}. */
    static Path provide(Unibus unibus) {
        String given = System.getProperty(PROPERTY);
        if (given != null) {
            Path tree = Unibus.root().resolve(given);
            assertThat(tree.resolve("node/target/unibus.jar"))
                    .as("the jar in -D%s", PROPERTY)
                    .exists();
            return tree;
        }
        return ofCommit(unibus, COMMIT);
    }

    /** Returns the tree of any release. The first caller builds it, while those in other processes wait for a lock. */
    static synchronized Path ofCommit(Unibus unibus, String commit) {
        Path tree = Unibus.root().resolve("cluster-tests/target/release-" + commit);
        Path lockFile = Path.of(tree + ".lock");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // held for BUILD_LIMIT at most, and released with the channel
            if (!Files.exists(tree.resolve("built"))) {
                build(unibus, commit, tree);
            }
            return tree;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void build(Unibus unibus, String commit, Path tree) {
        String root = Unibus.root().toString();
        ProcessBuilder shell = unibus.builder(List.of());
        shell.command("bash", "-euo", "pipefail", "-c", BUILD, "bash", root, commit, tree.toString());
        Unibus.Result result = unibus.run(shell, BUILD_LIMIT);
        assertThat(result.exitCode())
                .as(
                        "Cannot build %s. Fetch that commit, or pass a built tree as -D%s:%n%s%s",
                        commit, PROPERTY, result.output(), result.errors())
                .isZero();
    }
}
