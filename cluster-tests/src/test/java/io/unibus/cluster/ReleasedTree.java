package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Provides the built source trees of the last release and of older ones. Tests only read them. */
final class ReleasedTree {
    static final String VERSION = "0.7.0";

    private static final String COMMIT = "54e4ab6f";
    private static final Map<String, String> OLDER_COMMITS =
            Map.of("0.2.0", "97c37d5", "0.3.0", "30164f1", "0.4.0", "7d03c53", "0.5.0", "e022c526", "0.6.0", "7a975587");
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

    static Path of(Unibus unibus, String version) {
        return version.equals(VERSION)
                ? provide(unibus)
                : ofCommit(unibus, Objects.requireNonNull(OLDER_COMMITS.get(version)));
    }

    /** Returns a copy of a library, since its tests write into its directory. They also read the POM and the manual. */
    static Path copyLibrary(Scenario scenario, String version, String library) throws IOException {
        Path copy = Files.createDirectory(scenario.directory("release"));
        new SdkTools(scenario)
                .run(of(scenario.unibus(), version), "cp", "-R", "sdk", "docs", "pom.xml", copy.toString());
        return copy.resolve("sdk").resolve(library);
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
