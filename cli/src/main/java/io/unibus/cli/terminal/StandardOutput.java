package io.unibus.cli.terminal;

import io.unibus.cli.program.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard output of this process, which may fail without an exception. */
public final class StandardOutput {
    private static final Path PATH = Path.of("/dev/fd/1");

    /** The bits of a file's mode that give its type, and their value for a pipe: inode(7). */
    private static final int TYPE_BITS = 0xF000;

    private static final int PIPE = 0x1000;

    private StandardOutput() {}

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
