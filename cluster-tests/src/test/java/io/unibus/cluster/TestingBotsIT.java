package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of {@code docs/testing-bots.md} for Python and JavaScript. The module {@code testing} runs those for Java. */
@Tag("long")
final class TestingBotsIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void pytestFindsTheFixtureInTheWheel(@TempDir Path project) throws IOException {
        tools.assumePython();
        Path pytest = Path.of(System.getenv().getOrDefault("MCP_TEST_TOOLS", "."), "bin", "pytest")
                .toAbsolutePath();
        assumeTrue(Files.isExecutable(pytest), "this test needs pytest in $MCP_TEST_TOOLS/bin");
        String build = "import backend, sys; print(backend.build_wheel(sys.argv[1]))";
        String wheel =
                tools.run(SdkTools.PYTHON.resolve("packaging"), "python3", "-B", "-c", build, project.toString());
        writeExamples("python", project.resolve("bot.py"), project.resolve("test_bot.py"));

        assertThat(tools.run(project, "env", "PYTHONPATH=" + project.resolve(wheel.strip()), pytest.toString()))
                .contains(" 3 passed in ");
    }

    @Test
    void nodeJsPassesAndEnds(@TempDir Path project) throws IOException, InterruptedException {
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(project.resolve("node_modules/unibus"));
        writeExamples("js", project.resolve("bot.mjs"), project.resolve("bot.test.mjs"));

        assertThat(tools.run(project, "node", "--test")).contains(" pass 2");
    }

    /** Writes the first example in a language as the bot, and the others as its tests. */
    private static void writeExamples(String language, Path bot, Path tests) throws IOException {
        List<String> blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Unibus.root().resolve("docs/testing-bots.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        Files.writeString(bot, blocks.get(0));
        Files.write(tests, blocks.subList(1, blocks.size()));
    }
}
