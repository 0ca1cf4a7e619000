package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Provides the built source tree of the last release. Tests only read it. */
final class ReleasedTree {
    static final String VERSION = "0.2.0";

    private static final String COMMIT = "97c37d5";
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
        Path tree = Unibus.root().resolve("cluster-tests/target/release-" + VERSION);
        if (!Files.exists(tree.resolve("built"))) {
            ProcessBuilder shell = unibus.builder(List.of())
                    .command(
                            "bash",
                            "-euo",
                            "pipefail",
                            "-c",
                            BUILD,
                            "bash",
                            Unibus.root().toString(),
                            COMMIT,
                            tree.toString());
            Unibus.Result result = unibus.run(shell, BUILD_LIMIT);
            assertThat(result.exitCode())
                    .as(
                            "Cannot build %s. Fetch that commit, or pass a built tree as -D%s:%n%s%s",
                            COMMIT, PROPERTY, result.output(), result.errors())
                    .isZero();
        }
        return tree;
    }
}
