package io.unibus.cluster.agents;

import io.unibus.client.NpmDirectory;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.testsupport.FullTier;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Takes the libraries' examples of agents through the trials and kills of {@code src/test/agents/run_trials.py}. */
final class AgentTrialsIT {
    private static final Path SCRIPTS = Path.of("src/test/agents").toAbsolutePath();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void thePlainLoopIsDurable() throws IOException {
        runTrials(SdkTools.pinned("python3"), "with_openai.py");
    }

    @Test
    void langChainIsDurable() throws IOException {
        runTrials(pythonWithLangChain(), "with_langchain.py");
    }

    @Test
    void featuresOfLangChainWorkOrAreRefusedByName() {
        String tests = SCRIPTS.resolve("langchain_turns.py").toString();
        ProcessBuilder python = tools.builder(List.of(pythonWithLangChain().toString(), tests));
        python.environment().merge("PYTHONPATH", File.pathSeparator + SCRIPTS.resolve("loopback"), String::concat);

        tools.run(python);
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

        runTrials(node, "with-ai-sdk.ts");
    }

    private void runTrials(Path interpreter, String program) throws IOException {
        String python = SdkTools.pinned("python3").toString();
        String driver = SCRIPTS.resolve("run_trials.py").toString();
        String tier = FullTier.isRunning() ? "--tier=full" : "--tier=ci";

        System.out.println(tools.run(project(), python, driver, tier, interpreter.toString(), program));
    }

    private static Path pythonWithLangChain() {
        return SdkTools.pinned("AGENT_TEST_TOOLS", "python3");
    }

    private Path project() throws IOException {
        return Files.createDirectories(scenario.directory("project"));
    }
}
