package io.unibus.cluster.servers;

import io.unibus.cluster.GuideShell;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.SourceCopy;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Installs the Java library with the command of its guide, into a Maven repository of the tests, and builds projects with it. */
final class InstalledLibrary {
    private static final Path REPOSITORY = Unibus.root().resolve("cluster-tests/target/maven-repository");

    private final SdkTools tools;

    private InstalledLibrary(SdkTools tools) {
        this.tools = tools;
    }

    /** @param sources gets a copy of the sources */
    static InstalledLibrary from(Path sources, SdkTools tools) throws IOException {
        String command = GuideShell.block("java.md", "sh", "mvn ").strip();
        InstalledLibrary library = new InstalledLibrary(tools);
        Files.createDirectories(REPOSITORY);
        library.maven(SourceCopy.into(sources, tools), command.substring("mvn ".length()));
        return library;
    }

    String maven(Path project, String arguments) {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-Dmaven.repo.local=" + REPOSITORY));
        command.addAll(List.of(arguments.split(" ", -1)));
        return tools.run(new ProcessBuilder(command).directory(project.toFile()));
    }
}
