package io.unibus.cli.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProcessArgumentsTest {
    @Test
    void encodedArgumentsKeepTheirText() {
        String encoded = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString("send\0日本語 *.txt\0\0\"?\n\0\0".getBytes(StandardCharsets.UTF_8));

        assertThat(ProcessArguments.read("--encoded-arguments=" + encoded))
                .containsExactly("send", "日本語 *.txt", "", "\"?\n", "");
        assertThat(ProcessArguments.read("--encoded-arguments=")).isEmpty();
    }

    @Test
    void textOfAMessageIsNotDecoded() {
        assertThat(ProcessArguments.read("send", "--encoded-arguments=YQA"))
                .containsExactly("send", "--encoded-arguments=YQA");
    }

    @ParameterizedTest
    @ValueSource(strings = {"YQ", "!"})
    void brokenEncodingIsRefused(String encoded) {
        assertThatThrownBy(() -> ProcessArguments.read("--encoded-arguments=" + encoded))
                .isInstanceOf(FatalException.class);
    }

    @ParameterizedTest
    @CsvSource({"???,???,false", "???,bin,false", "???,bin,true", "*.txt,a.txt,false", "*a.txt,a.txt,true"})
    void changedArgumentIsRefused(String before, String received, boolean isUnicode) {
        assertThatThrownBy(() -> ProcessArguments.requireUnchanged(
                        List.of("send", received), "unibus.jar send " + before, isUnicode))
                .hasMessageContaining("Java on Windows");
    }

    @ParameterizedTest
    @CsvSource({"0 9 * * MON,false", "Grüße,false", "why?,true"})
    void unchangedArgumentPasses(String text, boolean isUnicode) {
        assertThatCode(() ->
                        ProcessArguments.requireUnchanged(List.of("send", text), "unibus.jar send " + text, isUnicode))
                .doesNotThrowAnyException();
    }
}
