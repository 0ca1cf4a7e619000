package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Provides the built source tree of the last release. Tests only read it. */
final class ReleasedTree {
    static final String VERSION = "0.4.0";

    private static final String COMMIT = "7d03c53";
    private static final String PROPERTY = "unibus.release.tree";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    private ReleasedTree() {}

    /** Returns the tree that the property {@value #PROPERTY} names, or else builds one from git, once. */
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

    /** Returns the tree of any release. The first caller builds it, while the others wait. */
    static Path ofCommit(Unibus unibus, String commit) {
        ProcessBuilder script = unibus.builder(List.of());
        script.command(Unibus.root().resolve("dev/build-release").toString(), commit);
        Unibus.Result result = unibus.run(script, BUILD_LIMIT);
        assertThat(result.exitCode())
                .as(
                        "Cannot build %s. Fetch that commit, or pass a built tree as -D%s:%n%s",
                        commit, PROPERTY, result.errors())
                .isZero();
        return Path.of(result.output().strip());
    }
}
