package io.unibus.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Sends HTTP requests by wrk, on connections that stay open, each of which waits for its answer before it sends again.
 * The creator of its directory deletes it.
 */
final class HttpLoad {
    private static final String SCRIPT = "request.lua";
    /** Under this load, a Java machine compiles what it will run. */
    private static final int WARM_UP_CONNECTIONS = 16;

    private final Path script;
    private final Path output;

    private HttpLoad(Path directory) {
        this.script = directory.resolve(SCRIPT);
        this.output = directory.resolve("wrk.out");
    }

    /**
     * A request, the same one each time.
     *
     * @param caller the endpoint that makes the request
     * @param body JSON, or empty
     */
    record Request(String method, URI url, String caller, String body) {
        static Request get(URI url, String caller) {
            return new Request("GET", url, caller, "");
        }
    }

    /** Prepares a load, and writes its script into a directory. */
    static HttpLoad create(Path directory) throws IOException {
        if (!BenchmarkRun.isInstalled("wrk")) {
            throw new IOException("there is no wrk, which sends the load: install it (Debian: apt-get install wrk)");
        }
        HttpLoad load = new HttpLoad(directory);
        try (InputStream in = Objects.requireNonNull(HttpLoad.class.getResourceAsStream(SCRIPT))) {
            Files.copy(in, load.script);
        }
        return load;
    }

    /** Sends requests for some seconds without measuring. */
    void warmUp(Request request, int seconds) throws IOException, InterruptedException {
        perSecond(request, WARM_UP_CONNECTIONS, seconds);
    }

    /** Returns the number of successful answers per second. */
    double perSecond(Request request, int connections, int seconds) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("wrk", "--threads", "1", "--connections", Integer.toString(connections), "--duration"));
        command.addAll(List.of(
                seconds + "s",
                "--script",
                script.toString(),
                request.url().toString(),
                "--",
                request.method(),
                request.caller(),
                request.body()));
        try (ChildProcess wrk = ChildProcess.start(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()))) {
            wrk.awaitSuccess();
        }
        List<String> lines = Files.readAllLines(output, StandardCharsets.UTF_8);
        String[] numbers = lines.get(lines.size() - 1).split(" ", -1);
        long requests = Long.parseLong(numbers[0]);
        long failed = Long.parseLong(numbers[1]);
        if (requests == 0 || failed * 100 > requests) {
            throw new IOException(failed + " of " + requests + " requests failed: " + request.method() + " "
                    + request.url() + " by " + connections + " connections");
        }
        return (requests - failed) * 1e6 / Long.parseLong(numbers[2]);
    }
}
