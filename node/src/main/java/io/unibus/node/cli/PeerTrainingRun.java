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
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs peer commands, and calls, jobs, steps and files through a gateway, so that Java can put their classes into an ahead-of-time
 * cache. The node has TLS. It is another process, since Java loads all classes of such a cache at every start.
 */
public final class PeerTrainingRun {
    private static final int LIMIT_SECONDS = 240;
    private static final int CALLS = 50;
    private static final int JOBS = 10;
    private static final int FILE_BYTES = 1 << 20;
    private static final int IN_FLIGHT = 10;
    private static final Pattern INCOMING_STREAM = Pattern.compile("\"stream\":\"@\\d+\"");
    private static final Pattern JOB_ID = Pattern.compile("\"id\":\"[^\"]+\"");

    private final PrintStream toGateway;
    private final BufferedReader fromGateway;
    private final Queue<String> incomingJobs = new ArrayDeque<>();
    private int lastId;

    private PeerTrainingRun(PrintStream toGateway, BufferedReader fromGateway) {
        this.toGateway = toGateway;
        this.fromGateway = fromGateway;
    }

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
        ask(1, "files.put", "'room':'kept','name':'text','text':'text'");
        ask(1, "rooms.create", "'subject':'jobs','queue':true");
        ask(1, "work", "'room':'jobs','service':'echo','confirms_start':true,'confirms_end':true");
        for (int i = 0; i < JOBS; i++) {
            runJob();
        }
        ask(1, "jobs.stats", "'room':'jobs'");
    }

    /** Runs a job as the libraries do: it stores a step, parks at a wait, and replays after a signal. */
    private void runJob() throws IOException {
        ask(1, "jobs.submit", "'room':'jobs','service':'echo','text':'text'");
        String item = nextJob();
        String job = "'room':'jobs'," + find(JOB_ID, item);
        String first = find(INCOMING_STREAM, item);
        String wait = ",'name':'wait','signal':'go','pending':true";
        ask(1, "started", first);
        ask(1, "runs.note", first + ",'events':[{'kind':'begin','use':'1 step','age_ms':0}]");
        ask(1, "steps.store", first + ",'name':'step','text':'text','ordered':true");
        ask(1, "signals.wait", first + wait);
        ask(1, "runs.watch", first + ",'waits':['wait'],'state':'resuming'");
        ask(1, "runs.park", first + ",'waits':['wait']");
        finish(first);

        ask(1, "jobs.signal", job + ",'name':'go'");
        String replay = find(INCOMING_STREAM, nextJob());
        ask(1, "runs.past", replay);
        ask(1, "started", replay);
        ask(1, "signals.wait", replay + wait);
        finish(replay);
        ask(1, "jobs.wait", job);
    }

    private String nextJob() throws IOException {
        while (incomingJobs.isEmpty()) {
            readLine();
        }
        return incomingJobs.remove();
    }

    private static String find(Pattern field, String line) {
        return field.matcher(line).results().findFirst().orElseThrow().group();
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

    /** Reads a line of the gateway, and finishes the call or keeps the job that it brings. */
    private String readLine() throws IOException {
        String line = fromGateway.readLine();
        if (line == null || (line.contains("\"error\":") && !line.contains("\"method\":"))) {
            throw new IOException("the gateway answered: " + line);
        }
        Matcher stream = INCOMING_STREAM.matcher(line);
        if (line.contains("\"method\":\"end\"") && stream.find()) {
            finish(stream.group());
        } else if (line.contains("\"attempt\":") && stream.find()) {
            incomingJobs.add(line);
        }
        return line;
    }

    private void finish(String stream) {
        write("'method':'finish','params':{" + stream + ",'text':'text'}");
    }

    private void write(String fields) {
        toGateway.println(("{'jsonrpc':'2.0'," + fields + "}").replace('\'', '"'));
    }
}
