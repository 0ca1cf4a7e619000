package io.unibus.cluster;

import io.unibus.client.NpmDirectory;
import io.unibus.testsupport.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs each recipe of {@code docs/guides/agents.md} from its page, through the scenes of {@code src/test/agents/drive_recipe.py}. */
final class AgentRecipesIT {
    private static final Path SCRIPTS = Path.of("src/test/agents").toAbsolutePath();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void thePlainLoopIsDurable() throws IOException {
        drive(SdkTools.pinned("python3"), "loop.py");
    }

    @Test
    void langGraphIsDurable() throws IOException {
        drive(SdkTools.pinned("AGENT_TEST_TOOLS", "python3"), "graph.py");
    }

    @Test
    void theAiSdkIsDurable() throws IOException, InterruptedException {
        Path node = SdkTools.pinned("node");
        for (String name : List.of("package.json", "package-lock.json")) {
            Files.copy(SCRIPTS.resolve(name), project().resolve(name));
        }
        new NpmDirectory(project(), Optional.of(node.resolveSibling(""))).installPackages();
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(project().resolve("node_modules/unibus"));

        drive(node, "durable.mjs");
    }

    private void drive(Path interpreter, String recipe) throws IOException {
        String python = SdkTools.pinned("python3").toString();
        String driver = SCRIPTS.resolve("drive_recipe.py").toString();
        String tier = FullTier.isRunning() ? "full" : "ci";
        scenario.aNode().in(project().resolve("unibus-data")).start().awaitReady();

        System.out.println(tools.run(project(), python, driver, tier, interpreter.toString(), recipe));
    }

    private Path project() throws IOException {
        return Files.createDirectories(scenario.directory("project"));
    }
}
