package io.unibus.cli.call;

import io.unibus.cli.program.ChildPrograms;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/**
 * A named pipe for the output of a command, which ends when its last writer closes it. The JDK closes its own pipe when the
 * command exits, and so loses what the command's children write later. Closed by whoever opened it.
 */
public final class OutputPipe implements Closeable {
    static final String DIRECTORY_ADVICE = "specify another directory with UNIBUS_JAVA_OPTS=-Djava.io.tmpdir=DIR";

    private static final long MKFIFO_LIMIT_SECONDS = 30;
    private static final String NAME = "output";

    private final Path directory;
    /** Open for reading and writing, so that opening either end does not block. */
    private final FileChannel bothEnds;

    private final FileChannel source;

    private OutputPipe(Path directory, FileChannel bothEnds, FileChannel source) {
        this.directory = directory;
        this.bothEnds = bothEnds;
        this.source = source;
    }

    public static OutputPipe open() throws IOException, InterruptedException {
        Path directory = createPrivateDirectory();
        Path file = directory.resolve(NAME);
        try {
            createFifo(file);
            FileChannel bothEnds = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            try {
                return new OutputPipe(directory, bothEnds, FileChannel.open(file));
            } catch (IOException e) {
                bothEnds.close();
                throw e;
            }
        } catch (IOException | InterruptedException e) {
            delete(directory);
            throw e;
        }
    }

    static Path createPrivateDirectory() throws IOException {
        Path usual = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
        Path memory = Path.of("/dev/shm"); // writable even in a read-only container
        return Files.createTempDirectory(
                !Files.isWritable(usual) && Files.isWritable(memory) ? memory : usual, "unibus-serve-");
    }

    private static void createFifo(Path file) throws IOException, InterruptedException {
        Path program = ProcessTree.findProgram("mkfifo").orElse(Path.of("/usr/bin/mkfifo"));
        Process mkfifo = ChildPrograms.builder(program.toString(), file.toString())
                .redirectError(Redirect.INHERIT)
                .start();
        try {
            if (!mkfifo.waitFor(MKFIFO_LIMIT_SECONDS, TimeUnit.SECONDS) || mkfifo.exitValue() != 0) {
                throw new IOException("mkfifo cannot create " + file + ": " + DIRECTORY_ADVICE);
            }
        } finally {
            mkfifo.destroyForcibly()
                    .onExit()
                    .completeOnTimeout(mkfifo, 1, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Returns the writing end, which can be used until {@link #detach}. */
    public Redirect sink() {
        return Redirect.to(directory.resolve(NAME).toFile());
    }

    public ReadableByteChannel source() {
        return source;
    }

    /** Leaves the writing end to the processes that have it, and removes the pipe's name. */
    public void detach() throws IOException {
        bothEnds.close();
        delete(directory);
    }

    private static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
        Files.deleteIfExists(directory);
    }

    @Override
    public void close() throws IOException {
        try (source) {
            detach();
        }
    }
}
