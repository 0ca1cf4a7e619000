package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.GuideShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs in the README and on the first pages of the libraries are examples that other tests run. */
final class ReadmeProgramsTest {
    private static final Path ROOT = Path.of("..");

    @ParameterizedTest
    @CsvSource({
        "README.md, sdk/python/examples/publish.py",
        "docs/guides/agents.md, sdk/python/examples/agents/shop.py",
        "docs/guides/agents.md, sdk/python/examples/agents/with_langchain.py",
        "docs/guides/agents.md, sdk/python/examples/agents/with_openai.py",
        "docs/guides/agents.md, sdk/python/examples/agents/test_scripted.py",
        "docs/guides/agents.md, sdk/typescript/examples/agents/tools.ts",
        "docs/guides/agents.md, sdk/typescript/examples/agents/with-ai-sdk.ts",
        "docs/guides/java.md, client/examples/AnswerBot.java",
        "sdk/python/README.md, sdk/python/examples/ask.py"
    })
    void thePageShowsTheWholeExample(String page, String example) throws IOException {
        assertThat(Files.readString(ROOT.resolve(page))).contains(Files.readString(ROOT.resolve(example)));
    }

    @Test
    void theJavaGuideShowsOnlyCodeOfTheExamples() throws IOException {
        String examples = Files.readString(ROOT.resolve("client/examples/AnswerBot.java"))
                + Files.readString(ROOT.resolve("client/examples/EchoBot.java"))
                + Files.readString(ROOT.resolve("client/examples/RefundWorker.java"));
        String page = Files.readString(ROOT.resolve("docs/guides/java.md"));
        String beforeSpring = page.substring(0, page.indexOf("## Run a worker in Spring Boot"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(beforeSpring)
                        .results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(examples).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    void theReadmeShowsTheFirstTaskOfTheGuide() throws IOException {
        assertThat(Files.readString(ROOT.resolve("README.md")))
                .contains(GuideShell.block("tasks.md", "python", "App("));
    }

    @ParameterizedTest
    @CsvSource({
        "web-servers.md, sql, outbox, sdk/python/examples/shop/database.py",
        "web-servers.md, python, NEXT_ROW, sdk/python/examples/shop/outbox.py",
        "web-servers.md, python, def relay, sdk/python/examples/shop/tasks.py",
        "java.md, java, outbox.add, client/examples/spring/src/main/java/shop/Refunds.java",
        "java.md, java, NEXT_ROW, client/examples/spring/src/main/java/shop/Outbox.java"
    })
    void theGuideShowsTheTestedOutbox(String page, String language, String text, String example) throws IOException {
        assertThat(Files.readString(ROOT.resolve(example)))
                .containsIgnoringWhitespaces(GuideShell.block(page, language, text));
    }

    @Test
    void theTarballHasTheSameTour() throws IOException {
        assertThat(Files.readString(ROOT.resolve("packaging/src/tarball/README.md.in")))
                .contains(Readme.tour("README.md").strip());
    }
}
