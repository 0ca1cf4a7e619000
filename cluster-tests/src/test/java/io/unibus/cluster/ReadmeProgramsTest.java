package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs in the README are examples that other tests run. */
final class ReadmeProgramsTest {
    private static final Path ROOT = Path.of("..");

    @ParameterizedTest
    @ValueSource(strings = {"client/examples/AnswerBot.java", "sdk/python/examples/ask.py"})
    void theReadmeShowsTheWholeExample(String example) throws IOException {
        assertThat(Files.readString(ROOT.resolve("README.md"))).contains(Files.readString(ROOT.resolve(example)));
    }
}
