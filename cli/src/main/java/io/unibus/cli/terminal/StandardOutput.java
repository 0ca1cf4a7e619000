package io.unibus.cli.terminal;

import io.unibus.cli.program.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/** The standard output of this process, which may fail without an exception. */
public final class StandardOutput {
    private static final Path PATH = Path.of("/dev/fd/1");

    /** The bits of a file's mode that give its type, and their value for a pipe: inode(7). */
    private static final int TYPE_BITS = 0xF000;

    private static final int PIPE = 0x1000;

    private static final AtomicBoolean isInLine = new AtomicBoolean();

    private StandardOutput() {}

    /** Notes the last byte of an output that need not consist of whole lines. */
    public static void noteLastByte(byte last) {
        isInLine.set(last != '\n');
    }

    /** Returns whether a line is unfinished where standard error appears too. The caller then ends it. */
    static boolean takeOpenLine() {
        return isInLine.getAndSet(false) && appearsWithErrors();
    }

    private static boolean appearsWithErrors() {
        if (TerminalProbe.isTerminal(TerminalProbe.ERROR)) {
            return isPipe() || TerminalProbe.isTerminal(TerminalProbe.OUTPUT);
        }
        try {
            return OperatingSystem.isUnix() && Files.isSameFile(PATH, PATH.resolveSibling("2"));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether standard output has failed, as on a full disk, and reports it on standard error if so. */
    public static boolean isLost() {
        boolean lost = System.out.checkError();
        if (lost) {
            reportLoss();
        }
        return lost;
    }

    /** Reports that the output is incomplete, unless it goes into a pipe. */
    public static void reportLoss() {
        if (!isPipe()) {
            System.err.println(
                    "unibus: cannot write to standard output, so the output is incomplete: check where it goes,"
                            + " and whether there is space");
        }
    }

    /** Returns whether standard output is a pipe, which fails only when its reader has enough, as {@code head} does. */
    static boolean isPipe() {
        try {
            return OperatingSystem.isUnix() && ((int) Files.getAttribute(PATH, "unix:mode") & TYPE_BITS) == PIPE;
        } catch (IOException e) {
            return false;
        }
    }
}
