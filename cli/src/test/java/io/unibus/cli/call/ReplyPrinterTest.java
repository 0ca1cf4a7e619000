package io.unibus.cli.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class ReplyPrinterTest {
    private static final String REPLY = "K\u00f6ln \ud83d\ude00\r\n\u001b[2J\u009b\tover\rwritten";

    @Test
    void terminalGetsLinesAndNoControlCharacters() {
        assertThat(printedByteByByte(true)).isEqualTo("K\u00f6ln \ud83d\ude00\n\\u001b[2J\\u009b\tover\\rwritten\n");
    }

    @Test
    void pipeGetsTheExactBytes() {
        assertThat(printedByteByByte(false)).isEqualTo(REPLY);
    }

    private static String printedByteByByte(boolean isTerminal) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ReplyPrinter printer = new ReplyPrinter(new PrintStream(out, false, UTF_8), isTerminal);
        for (byte one : REPLY.getBytes(UTF_8)) {
            assertThat(printer.print(new byte[] {one}, 1)).isTrue();
        }
        printer.finish();
        return out.toString(UTF_8);
    }
}
