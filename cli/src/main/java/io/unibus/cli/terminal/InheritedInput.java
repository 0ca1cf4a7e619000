package io.unibus.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The standard input that this process has got, whether or not it was meant for it. */
public final class InheritedInput {
    private static final Path PATH = Path.of("/dev/fd/0");
    private static final FileInputStream UNBUFFERED = new FileInputStream(FileDescriptor.in);

    private InheritedInput() {}

    /** Returns it, or an empty stream if it is closed. */
    public static InputStream open() {
        return wasClosed() ? InputStream.nullInputStream() : System.in;
    }

    /** Returns its length if it is a file, and 0 otherwise. */
    public static long length() {
        return wasClosed() || !Files.isRegularFile(PATH) ? 0 : PATH.toFile().length();
    }

    /** Returns whether a file or a pipe has bytes ready. Takes none of them. */
    public static boolean hasBytes() {
        try {
            return UNBUFFERED.available() > 0 && !wasClosed() && !TerminalProbe.isTerminal(TerminalProbe.INPUT);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether it is a file that another program has begun to read, as a shell does for a loop. */
    public static boolean isPartlyRead() {
        try {
            return length() > 0 && UNBUFFERED.getChannel().position() > 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether it ends within a second, and without a byte. Otherwise a byte may be lost, so the process must end. */
    public static boolean provesEmpty() {
        if (hasBytes()) {
            return false;
        }
        FutureTask<Integer> first = new FutureTask<>(() -> open().read());
        Thread reader = new Thread(first, "unibus-input-probe");
        reader.setDaemon(true);
        reader.start();
        try {
            return first.get(1, TimeUnit.SECONDS) < 0;
        } catch (ExecutionException e) { // nohup leaves an input that cannot be read
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns whether the process began without it. Then the JVM's own class library has taken the free descriptor. */
    private static boolean wasClosed() {
        try {
            return Files.isSameFile(PATH, Path.of(System.getProperty("java.home"), "lib", "modules"));
        } catch (IOException e) {
            return false;
        }
    }
}
