package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of {@code docs/guides/testing.md} for Python and JavaScript. The module {@code testing} runs those for Java. */
final class TestingBotsIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void pytestFindsTheFixtureInTheWheel(@TempDir Path project, @TempDir Path build) throws IOException {
        Path pytest = SdkTools.pinned("pytest");
        String installFromSourceArchive = """
                cp -R "$1/pyproject.toml" "$1/README.md" "$1/LICENSE" "$1/src" .
                "$0" -c 'from setuptools import build_meta; build_meta.build_sdist("dist")'
                "$0" -m pip install --no-index --no-build-isolation --no-cache-dir --target site dist/*.tar.gz
                """;
        String python = SdkTools.pinned("python").toString();
        tools.run(build, "sh", "-ec", installFromSourceArchive, python, SdkTools.PYTHON.toString());
        assertThat(build.resolve("site/unibus/py.typed")).exists();
        writeExamples("python", project.resolve("bot.py"), project.resolve("test_bot.py"));

        assertThat(tools.run(project, "env", "PYTHONPATH=" + build.resolve("site"), pytest.toString()))
                .contains(" 8 passed in ");
    }

    @Test
    void nodeJsPassesAndEnds(@TempDir Path project) throws IOException, InterruptedException {
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(project.resolve("node_modules/unibus"));
        writeExamples("js", project.resolve("bot.mjs"), project.resolve("bot.test.mjs"));

        assertThat(tools.run(project, "node", "--test")).contains(" pass 3");
    }

    /** Writes the first example in a language as the bot, and the others as its tests. */
    private static void writeExamples(String language, Path bot, Path tests) throws IOException {
        List<String> blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Unibus.root().resolve("docs/guides/testing.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        Files.writeString(bot, blocks.get(0));
        Files.write(tests, blocks.subList(1, blocks.size()));
    }
}
