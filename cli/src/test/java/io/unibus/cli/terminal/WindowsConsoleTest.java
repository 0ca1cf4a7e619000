package io.unibus.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WindowsConsoleTest {
    @ParameterizedTest
    @CsvSource({
        "sun.stdout,cp850,850",
        "sun.stdout,UTF-8,65001",
        "stdout,ms932,932",
        "stdout,MS932,''",
        "stdout,Cp1252,''",
        "stdout,UTF-8,''",
        "sun.stdout,cp0,''",
        "sun.stderr,cp850,''"
    })
    void onlyAConsoleHasACodePage(String stream, String encoding, String page) {
        Properties system = new Properties();
        system.setProperty(stream + ".encoding", encoding);

        assertThat(WindowsConsole.codePage(system, "stdout").orElse("")).isEqualTo(page);
    }
}
