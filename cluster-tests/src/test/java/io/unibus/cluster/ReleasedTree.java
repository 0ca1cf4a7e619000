package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Provides the built source trees of the last release and of older ones. Tests only read them. */
public final class ReleasedTree {
    public static final String VERSION = "0.7.0";
    public static final String COMMIT = "54e4ab6f";

    private static final String PROPERTY = "unibus.release.tree";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    private ReleasedTree() {}

    /** Returns the tree that the property {@value #PROPERTY} names, or else builds one from git, once. */
    public static Path provide(Unibus unibus) {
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

    /** Returns a copy of a library, since its tests write into its directory. They also read the POM and the manual. */
    public static Path copyLibrary(Scenario scenario, String library) throws IOException {
        Path copy = Files.createDirectory(scenario.directory("release"));
        new SdkTools(scenario).run(provide(scenario.unibus()), "cp", "-R", "sdk", "docs", "pom.xml", copy.toString());
        return copy.resolve("sdk").resolve(library);
    }

    /** Changes the one place of a text in a {@linkplain #copyLibrary copied} file. */
    public static void replaceOnce(Path file, String text, String replacement) throws IOException {
        String content = Files.readString(file);
        assertThat(content).containsOnlyOnce(text);
        Files.writeString(file, content.replace(text, replacement));
    }

    /** Returns the tree of any release. The first caller builds it, while the others wait. */
    public static Path ofCommit(Unibus unibus, String commit) {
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
