package io.unibus.node.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends a gateway what the libraries send. Each later gateway compiles early the methods that run 800 times here, as those of
 * jobs and steps do. The other operations run only to load their classes.
 */
final class GatewayTraining {
    private static final int CALLS = 50;
    private static final int PARKED_JOBS = 10;
    private static final int LONE_JOBS = 900;
    private static final int BATCHES = 50;
    private static final int IN_FLIGHT = 10;
    private static final int STEPS = 3;
    private static final String KIBIBYTE = "text".repeat(256);
    private static final Pattern INCOMING_STREAM = Pattern.compile("\"stream\":\"@\\d+\"");
    private static final Pattern JOB_ID = Pattern.compile("\"id\":\"[^\"]+\"");

    private final PrintStream toGateway;
    private final BufferedReader fromGateway;
    private final Queue<String> incomingJobs = new ArrayDeque<>();
    private int lastId;
    private int unanswered;

    GatewayTraining(PrintStream toGateway, BufferedReader fromGateway) {
        this.toGateway = toGateway;
        this.fromGateway = fromGateway;
    }

    void run() throws IOException {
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
                    "'room':'calls','service':'echo','type':'application/octet-stream','data':'" + KIBIBYTE + "'");
            ask(IN_FLIGHT, "request", "'room':'calls','service':'narrow','text':'text','wait':true");
        }
        ask(1, "files.put", "'room':'kept','name':'text','text':'text'");
        // So small a queue also gets checkpoints and an archive.
        ask(1, "rooms.create", "'subject':'jobs','queue':true,'history':{'max_bytes':8388608}");
        ask(
                1,
                "work",
                "'room':'jobs','service':'echo','takes_files':true,'runs_undos':true,'confirms_start':true,'confirms_end':true");
        for (int i = 0; i < PARKED_JOBS; i++) {
            runParkedJob();
        }
        for (int i = 0; i < LONE_JOBS; i++) {
            runJobs(1, 1);
        }
        for (int i = 0; i < BATCHES; i++) {
            runJobs(IN_FLIGHT, STEPS);
        }
        ask(1, "jobs.stats", "'room':'jobs'");
    }

    /** Runs jobs side by side, as tasks with a key, a tenant and a tag, while their submitter waits for the results. */
    private void runJobs(int count, int steps) throws IOException {
        for (int i = 0; i < count; i++) {
            send(
                    "jobs.submit",
                    "'room':'jobs','service':'echo','type':'application/json','text':'{\\'text\\':\\'" + KIBIBYTE
                            + "\\'}','key':'" + lastId + "','tenant':'" + lastId % 3 + "','tags':{'tag':'text'}");
        }
        awaitAnswers(0);
        List<String> streams = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String item = nextJob();
            String stream = find(INCOMING_STREAM, item);
            streams.add(stream);
            send("jobs.wait", "'room':'jobs','takes_files':true," + find(JOB_ID, item));
            send("started", stream);
        }
        for (int step = 0; step < steps; step++) {
            for (String stream : streams) {
                sendStep(stream, "step" + step);
            }
            awaitAnswers(count);
        }
        streams.forEach(stream -> send("finish", stream + ",'text':'text'"));
        awaitAnswers(0);
    }

    /** Runs a job that stores a step, parks at a wait, and replays after a signal. */
    private void runParkedJob() throws IOException {
        ask(1, "jobs.submit", "'room':'jobs','service':'echo','text':'text'");
        String item = nextJob();
        String job = "'room':'jobs'," + find(JOB_ID, item);
        String first = find(INCOMING_STREAM, item);
        String wait = ",'name':'wait','signal':'go','pending':true";
        ask(1, "started", first);
        sendStep(first, "step");
        awaitAnswers(0);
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

    private void sendStep(String stream, String name) {
        write("'method':'runs.note','params':{" + stream + ",'events':[{'kind':'begin','use':'1 " + name
                + "','role':'binds','age_ms':0}]}");
        send("steps.store", stream + ",'name':'" + name + "','ordered':true,'echo':false,'text':'" + KIBIBYTE + "'");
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
            send(method, params);
        }
        awaitAnswers(0);
    }

    private void send(String method, String params) {
        lastId++;
        unanswered++;
        write("'id':" + lastId + ",'method':'" + method + "','params':{" + params + "}");
    }

    private void awaitAnswers(int allButSoMany) throws IOException {
        while (unanswered > allButSoMany) {
            readLine();
        }
    }

    /** Reads a line of the gateway. It counts an answer, finishes a call, or keeps a job. */
    private void readLine() throws IOException {
        String line = fromGateway.readLine();
        if (line == null || (line.contains("\"error\":") && !line.contains("\"method\":"))) {
            throw new IOException("the gateway answered: " + line);
        }
        Matcher stream = INCOMING_STREAM.matcher(line);
        if (line.contains("\"method\":\"open\"") || !line.contains("\"method\":")) {
            unanswered--;
        } else if (line.contains("\"method\":\"end\"") && stream.find()) {
            finish(stream.group());
        } else if (line.contains("\"attempt\":") && stream.find()) {
            incomingJobs.add(line);
        }
    }

    private void finish(String stream) {
        write("'method':'finish','params':{" + stream + ",'text':'text'}");
    }

    private void write(String fields) {
        toGateway.println(("{'jsonrpc':'2.0'," + fields + "}").replace('\'', '"'));
    }
}
