package io.unibus.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.Profile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The child {@code unibus test-node} of this JVM. It ends with its input, and so with this JVM, however that ends. Thread-safe. */
final class SharedNode {
    private static final int ANSWER_SECONDS = 120;
    private static final int EXIT_SECONDS = 20;

    /** Removes the unpacked jar after the node has ended, also if this JVM was killed. */
    private static final String RUN_AND_REMOVE = "trap : HUP INT TERM; \"$@\"; rm -f \"$0\"";

    private static final List<String> JAVA_OPTIONS = List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dfile.encoding=UTF-8");

    @GuardedBy("SharedNode.class")
    private static @Nullable SharedNode running;

    private final Process process;

    private SharedNode(Process process) {
        this.process = process;
    }

    /** Returns the node, and starts one if none runs. */
    static synchronized SharedNode get() {
        if (running == null || !running.process.isAlive()) {
            SharedNode node = new SharedNode(launch());
            Runtime.getRuntime().addShutdownHook(new Thread(node::stop, "unibus-test-node-stop"));
            try {
                node.readAnswer();
            } catch (RuntimeException e) {
                node.stop();
                throw e;
            }
            running = node;
        }
        return running;
    }

    private static Process launch() {
        if (System.getProperty("os.name").startsWith("Windows")) {
            throw new IllegalStateException("a test bus needs Linux or macOS: on Windows, run it in WSL");
        }
        try (InputStream packed = SharedNode.class.getResourceAsStream("unibus.jar")) {
            if (packed == null) {
                throw new IllegalStateException(
                        "this build of unibus-testing has no node: build it with `mvn package`");
            }
            Path jar = Files.createTempFile("unibus-test-", ".jar");
            jar.toFile().deleteOnExit(); // if the child does not start
            try (OutputStream unpacked = Files.newOutputStream(jar)) {
                packed.transferTo(unpacked);
            }
            List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", RUN_AND_REMOVE, jar.toString()));
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(JAVA_OPTIONS);
            command.addAll(List.of("-Djava.io.tmpdir=" + jar.getParent(), "-jar", jar.toString(), "test-node"));
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().remove(Profile.SECRET_VARIABLE);
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the test node: " + e.getMessage(), e);
        }
    }

    /** Sends a request, and returns its result. */
    synchronized String ask(String request) {
        try {
            process.getOutputStream().write((request.replaceAll("[\r\n]", " ") + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new IllegalStateException("the test node has ended; the next test gets a new one", e);
        }
        return readAnswer();
    }

    private String readAnswer() {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        var unused = answered.completeOnTimeout(false, ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        kill();
                    }
                });
        StringBuilder failure =
                new StringBuilder("the test node has ended, or did not answer within " + ANSWER_SECONDS + " s");
        try {
            BufferedReader lines = process.inputReader(UTF_8);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("ok ")) {
                    return line.substring("ok ".length());
                }
                if (line.startsWith("error ")) {
                    throw new IllegalStateException("the test node reports: " + line.substring("error ".length()));
                }
                failure.append("\n  ").append(line);
            }
            throw new IllegalStateException(failure.toString());
        } catch (IOException e) {
            throw new IllegalStateException(failure.toString(), e);
        } finally {
            answered.complete(true);
        }
    }

    private void stop() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (IOException e) {
            kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node ends by itself
        }
    }

    private void kill() {
        process.children().forEach(ProcessHandle::destroyForcibly);
    }
}
