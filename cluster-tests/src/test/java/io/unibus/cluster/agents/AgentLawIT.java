package io.unibus.cluster.agents;

import io.unibus.client.NpmDirectory;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares agents as turns with the same agents in their frameworks alone, by {@code src/test/agents/run_law.py}. */
final class AgentLawIT {
    private static final Path SCRIPTS = Path.of("src/test/agents").toAbsolutePath();
    private static final String ROWS = "ai-sdk-rows.mjs";

    /** The rows that the last release runs as today's does. Each pays once, with the key that it has had before the kill. */
    private static final String RELEASED_ROWS =
            "--only=^(tools with an approval|a sub-agent that only reads|MCP tools|redaction)$";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void langChainDoesWhatTheGuideSays() throws IOException {
        run("LangChain", langChain());
    }

    @Test
    void theAiSdkDoesWhatTheGuideSays() throws IOException, InterruptedException {
        run("AI SDK", aiSdk("main", Unibus.root()));
    }

    @Test
    void turnsThatTheLastReleaseBeganWithLangChainPayOnce() throws IOException {
        List<String> released =
                new ArrayList<>(List.of("env", "PYTHONPATH=" + release().resolve("sdk/python/src")));
        released.addAll(langChain());

        run("LangChain", langChain(), RELEASED_ROWS, first(released));
    }

    @Test
    void turnsThatTheLastReleaseBeganWithTheAiSdkPayOnce() throws IOException, InterruptedException {
        run("AI SDK", aiSdk("main", Unibus.root()), RELEASED_ROWS, first(aiSdk("released", release())));
    }

    private static List<String> langChain() {
        return List.of(
                SdkTools.pinned("AGENT_TEST_TOOLS", "python3").toString(),
                SCRIPTS.resolve("law/langchain_rows.py").toString());
    }

    /** Installs the AI SDK beside the TypeScript library of a tree. */
    private List<String> aiSdk(String name, Path tree) throws IOException, InterruptedException {
        Path node = SdkTools.pinned("node");
        Path project = Files.createDirectories(scenario.directory(name));
        for (Path file : List.of(Path.of("package.json"), Path.of("package-lock.json"), Path.of("law", ROWS))) {
            Files.copy(SCRIPTS.resolve(file), project.resolve(file.getFileName()));
        }
        new NpmDirectory(project, Optional.of(node.resolveSibling(""))).installPackages();
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(project.resolve("node_modules/unibus"), tree.resolve("sdk/typescript"));
        return List.of(node.toString(), project.resolve(ROWS).toString());
    }

    private Path release() {
        return ReleasedTree.provide(scenario.unibus());
    }

    private static String first(List<String> command) {
        return "--first=" + String.join(File.pathSeparator, command);
    }

    private void run(String column, List<String> worker, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                SdkTools.pinned("python3").toString(),
                "-B",
                SCRIPTS.resolve("run_law.py").toString()));
        command.addAll(List.of(options));
        command.add(column);
        command.addAll(worker);

        System.out.println(
                tools.run(Files.createDirectories(scenario.directory("run")), command.toArray(String[]::new)));
    }
}
