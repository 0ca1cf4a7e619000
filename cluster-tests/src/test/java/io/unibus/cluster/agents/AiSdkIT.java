package io.unibus.cluster.agents;

import io.unibus.client.NpmDirectory;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the types of the TypeScript examples of agents against the AI SDK, and runs the tests in {@code src/test/agents/ai-sdk}. */
final class AiSdkIT {
    private static final Path SCRIPTS = Path.of("src/test/agents").toAbsolutePath();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void theExamplesCompileAndPassTheirTests() throws IOException, InterruptedException {
        Path node = SdkTools.pinned("node");
        Path project = Files.createDirectories(scenario.directory("project"));
        copy(SCRIPTS, "package*.json", project);
        copy(SCRIPTS.resolve("ai-sdk"), "*", project);
        copy(SdkTools.TYPESCRIPT.resolve("examples/agents"), "*.ts", project);
        new NpmDirectory(project, Optional.of(node.resolveSibling(""))).installPackages();
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(project.resolve("node_modules/unibus"));
        String onlyLoopback = "--import=" + SCRIPTS.resolve("loopback/preload.mjs");
        String compiler = "node_modules/.bin/tsc";

        tools.run(SdkTools.TYPESCRIPT, compiler, "-p", project.toString(), "--typeRoots", "node_modules/@types");
        System.out.println(tools.run(project, node.toString(), onlyLoopback, "--test", "*.test.*"));
    }

    private static void copy(Path source, String glob, Path target) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(source, glob)) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
    }
}
