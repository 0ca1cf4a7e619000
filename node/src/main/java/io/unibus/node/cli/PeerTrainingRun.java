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
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs peer commands, and calls and jobs through a gateway, so that Java can put their classes and method profiles into an
 * ahead-of-time cache. The node is another process, since Java loads all classes of such a cache at every start.
 */
public final class PeerTrainingRun {
    private static final int LIMIT_SECONDS = 240;
    private static final int CALLS = 2000;
    private static final int JOBS = 100;
    private static final int IN_FLIGHT = 10;
    private static final Pattern INCOMING_STREAM = Pattern.compile("\"stream\":\"@\\d+\"");

    private final PrintStream toGateway;
    private final BufferedReader fromGateway;
    private int lastId;
    private int jobsRun;

    private PeerTrainingRun(PrintStream toGateway, BufferedReader fromGateway) {
        this.toGateway = toGateway;
        this.fromGateway = fromGateway;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        JavaCrypto.prefer();
        CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.err.println("the training failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        Process node = startNode();
        try (PrintStream toNode =
                new PrintStream(node.getOutputStream(), true, UTF_8)) { // the node ends with its input
            readResult(node);
            toNode.println("user admin");
            String profile = readResult(node);
            train("--profile=" + profile, "--state=" + profile + ".state");
        } finally {
            node.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        }
        Main.main(new String[] {"version"});
    }

    private static Process startNode() throws IOException {
        return ChildPrograms.builder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                        "-jar",
                        System.getProperty("java.class.path"),
                        "test-node")
                .redirectError(Redirect.INHERIT)
                .start();
    }

    private static String readResult(Process node) throws IOException {
        String line = node.inputReader(UTF_8).readLine();
        if (line == null || !line.startsWith("ok ")) {
            throw new IOException("the node answered: " + line);
        }
        return line.substring("ok ".length());
    }

    private static void train(String profile, String state) throws IOException {
        runCommand("room", "create", profile, state, "calls");
        runCommand("room", "show", profile, state, "calls");
        runCommand("room", "list", profile, state);
        runCommand("send", profile, state, "calls", "text");

        Pipe input = Pipe.open();
        Pipe output = Pipe.open();
        System.setIn(Channels.newInputStream(input.source()));
        System.setOut(new PrintStream(Channels.newOutputStream(output.sink()), false, UTF_8));
        CompletableFuture<Void> gateway =
                CompletableFuture.runAsync(() -> runCommand("gateway", "--stdio", profile, state));
        try (PrintStream requests = new PrintStream(Channels.newOutputStream(input.sink()), true, UTF_8)) {
            new PeerTrainingRun(requests, new BufferedReader(Channels.newReader(output.source(), UTF_8))).useGateway();
        }
        gateway.join();
        System.setOut(System.err);
    }

    private static void runCommand(String... args) {
        if (RootCommand.commandLineFor(args).execute(args) != 0) {
            throw new IllegalStateException("the command " + args[0] + " failed");
        }
    }

    private void useGateway() throws IOException {
        ask(1, "hello", "");
        ask(1, "events", "");
        ask(1, "rooms.join", "'room':'calls'");
        ask(1, "subscribe", "'room':'calls'");
        ask(IN_FLIGHT, "publish", "'room':'calls','text':'text'");
        ask(1, "serve", "'room':'calls','service':'echo','concurrency':64");
        ask(1, "serve", "'room':'calls','service':'narrow','concurrency':2");
        for (int sent = 0; sent < CALLS; sent += IN_FLIGHT) {
            ask(
                    IN_FLIGHT,
                    "request",
                    "'room':'calls','service':'echo','type':'application/octet-stream','data':'" + "AAAA".repeat(256)
                            + "'");
            ask(IN_FLIGHT, "request", "'room':'calls','service':'narrow','text':'text','wait':true");
        }
        ask(1, "rooms.create", "'subject':'jobs','queue':true");
        ask(1, "work", "'room':'jobs','service':'echo'");
        for (int sent = 0; sent < JOBS; sent += IN_FLIGHT) {
            ask(IN_FLIGHT, "jobs.submit", "'room':'jobs','service':'echo','text':'text'");
        }
        while (jobsRun < JOBS) {
            readLine();
        }
        ask(1, "jobs.stats", "'room':'jobs'");
    }

    /** Sends a request several times, and waits until each is answered or has opened its stream. */
    private void ask(int times, String method, String params) throws IOException {
        for (int i = 0; i < times; i++) {
            lastId++;
            write("'id':" + lastId + ",'method':'" + method + "','params':{" + params + "}");
        }
        int answers = 0;
        while (answers < times) {
            String line = readLine();
            if (line.contains("\"method\":\"open\"") || !line.contains("\"method\":")) {
                answers++;
            }
        }
    }

    /** Reads a line of the gateway, and finishes the call or job that it brings. */
    private String readLine() throws IOException {
        String line = fromGateway.readLine();
        if (line == null || (line.contains("\"error\":") && !line.contains("\"method\":"))) {
            throw new IOException("the gateway answered: " + line);
        }
        Matcher stream = INCOMING_STREAM.matcher(line);
        boolean isJob = line.contains("\"attempt\":");
        if ((isJob || line.contains("\"method\":\"end\"")) && stream.find()) {
            write("'method':'finish','params':{" + stream.group() + ",'text':'text'}");
            jobsRun += isJob ? 1 : 0;
        }
        return line;
    }

    private void write(String fields) {
        toGateway.println(("{'jsonrpc':'2.0'," + fields + "}").replace('\'', '"'));
    }
}
