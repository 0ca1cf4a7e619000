package io.unibus.cli.call;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.cli.terminal.TerminalProbe;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes a reply as it arrives: unchanged into a file or pipe, and with control characters escaped to a terminal. Not thread-safe. */
public final class ReplyPrinter {
    private final PrintStream out;
    private final boolean isTerminal;
    /** The start of a character or line break whose end has not arrived. */
    private byte[] held = new byte[0];

    private boolean isInLine;

    ReplyPrinter(PrintStream out, boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
    }

    static ReplyPrinter toStandardOutput() {
        return new ReplyPrinter(System.out, TerminalProbe.isTerminal(TerminalProbe.OUTPUT));
    }

    /** Writes a complete value to standard output. A lost output is reported when the program ends. */
    public static void printWhole(byte[] bytes) {
        ReplyPrinter printer = toStandardOutput();
        printer.print(bytes, bytes.length);
        printer.finish();
    }

    /** Writes a stream like {@link #printWhole(byte[])}, and closes it. */
    public static void printWhole(InputStream in) {
        ReplyPrinter printer = toStandardOutput();
        byte[] piece = new byte[64 << 10];
        try (in) {
            int length = in.read(piece);
            while (length >= 0 && printer.print(piece, length)) {
                length = in.read(piece);
            }
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "the output is incomplete: " + PrintableText.of(String.valueOf(e.getMessage())),
                    e);
        } finally {
            printer.finish();
        }
    }

    boolean isTerminal() {
        return isTerminal;
    }

    /** Writes the first bytes of an array, and returns false if the output has failed. */
    boolean print(byte[] bytes, int length) {
        if (isTerminal) {
            byte[] all = Arrays.copyOf(held, held.length + length);
            System.arraycopy(bytes, 0, all, held.length, length);
            int end = endOfWholeText(all);
            held = Arrays.copyOfRange(all, end, all.length);
            printEscaped(Arrays.copyOf(all, end));
        } else {
            write(bytes, length);
        }
        return !out.checkError();
    }

    /** Ends the last line on a terminal. */
    void finish() {
        printEscaped(held);
        held = new byte[0];
        if (isInLine) {
            printEscaped(new byte[] {'\n'});
        }
        out.flush();
    }

    private static int endOfWholeText(byte[] utf8) {
        for (int tail = 1; tail <= Math.min(3, utf8.length); tail++) {
            int leadingOnes = Integer.numberOfLeadingZeros(~(utf8[utf8.length - tail] << 24));
            if (leadingOnes != 1) { // the first byte of a character, which says how many it has
                boolean isCut = leadingOnes > tail || (tail == 1 && utf8[utf8.length - 1] == '\r');
                return isCut ? utf8.length - tail : utf8.length;
            }
        }
        return utf8.length;
    }

    private void write(byte[] bytes, int length) {
        if (length > 0) {
            StandardOutput.noteLastByte(bytes[length - 1]);
            out.write(bytes, 0, length);
        }
    }

    private void printEscaped(byte[] utf8) {
        if (utf8.length > 0) {
            String text = PrintableText.ofLines(utf8);
            byte[] escaped = text.getBytes(StandardCharsets.UTF_8);
            write(escaped, escaped.length);
            isInLine = !text.endsWith("\n");
        }
    }
}
