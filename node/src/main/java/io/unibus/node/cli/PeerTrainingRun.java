package io.unibus.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.protocol.JavaCrypto;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs peer commands and a gateway, so that Java can note their classes and their busy methods in an ahead-of-time cache.
 * The node has TLS. It is another process, since Java loads all classes of such a cache at every start.
 */
public final class PeerTrainingRun {
    private static final int LIMIT_SECONDS = 240;
    private static final int FILE_BYTES = 1 << 20;

    private PeerTrainingRun() {}

    /** @param args an existing directory, in which the run leaves its files */
    public static void main(String[] args) throws IOException, InterruptedException {
        JavaCrypto.prefer();
        CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.err.println("the training failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        Path directory = Path.of(args[0]);
        Process node = startNode(directory);
        try {
            String profile = node.inputReader(UTF_8).readLine();
            if (profile == null) {
                throw new IOException("the node has not started");
            }
            train(directory, "--profile=" + profile, "--state=" + directory.resolve("state"));
        } finally {
            node.getOutputStream().close(); // the node ends with its input
            node.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        }
        Main.main(new String[] {"version"});
    }

    private static Process startNode(Path directory) throws IOException {
        return ChildPrograms.builder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TrainingRun.NodeForPeers.class.getName(),
                        directory.toString())
                .redirectError(Redirect.INHERIT)
                .start();
    }

    private static void train(Path directory, String profile, String state) throws IOException {
        runCommand("room", "create", profile, state, "calls");
        runCommand("room", "show", profile, state, "calls");
        runCommand("room", "list", profile, state);
        runCommand("send", profile, state, "calls", "text");
        runCommand("room", "create", profile, state, "kept", "--history=1h", "--history-bytes=1M");
        runCommand("send", profile, state, "--transport=websocket", "kept", "text");
        String file =
                Files.write(directory.resolve("file"), new byte[FILE_BYTES]).toString();
        runCommand("file", "put", profile, state, "kept", file);
        runCommand("file", "get", profile, state, "kept", "file", "-o", file);

        Pipe input = Pipe.open();
        Pipe output = Pipe.open();
        System.setIn(Channels.newInputStream(input.source()));
        System.setOut(new PrintStream(Channels.newOutputStream(output.sink()), false, UTF_8));
        CompletableFuture<Void> gateway =
                CompletableFuture.runAsync(() -> runCommand("gateway", "--stdio", profile, state));
        try (PrintStream requests = new PrintStream(Channels.newOutputStream(input.sink()), true, UTF_8)) {
            new GatewayTraining(requests, new BufferedReader(Channels.newReader(output.source(), UTF_8))).run();
        }
        gateway.join();
        System.setOut(System.err);
    }

    private static void runCommand(String... args) {
        if (RootCommand.commandLineFor(args).execute(args) != 0) {
            throw new IllegalStateException("the command " + args[0] + " failed");
        }
    }
}
