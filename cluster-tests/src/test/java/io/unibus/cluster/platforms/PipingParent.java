package io.unibus.cluster.platforms;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Runs its arguments as a child with pipes of Windows. Under Wine, Java's buffered input fails on a pipe of Linux. */
final class PipingParent {
    private PipingParent() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(args).redirectErrorStream(true).start();
        new Thread(() -> feed(child), "input").start();
        child.getInputStream().transferTo(System.out);
        System.exit(child.waitFor());
    }

    private static void feed(Process child) {
        try (FileInputStream in = new FileInputStream(FileDescriptor.in);
                OutputStream out = child.getOutputStream()) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                out.write(next);
                out.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
