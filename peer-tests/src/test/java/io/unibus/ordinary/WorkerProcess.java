package io.unibus.ordinary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A worker in a process of its own. Thread-safe.
 *
 * <p>It first writes {@code ready} and the names of its handlers, in lower case and without underscores. It then reads the lines
 * {@code work SERVICE ROOM HANDLER SLOTS PARKS_AT_ONCE} and {@code stop SERVICE}, and answers each with {@code did} and its first two words.
 * The files of a service are in the directory of that name.
 *
 * <p>A handler that returns nothing gives the result {@code ok}. If a job has the header {@code stops}, the worker then waits for so many
 * signals {@code go 1}, {@code go 2} and so on, and runs an empty step after each.
 */
final class WorkerProcess implements AutoCloseable {
    private final Process process;
    private final Path log;
    private final PrintWriter input;
    private final Map<String, CompletableFuture<String>> replies = new ConcurrentHashMap<>();

    private WorkerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.input = new PrintWriter(process.outputWriter(UTF_8), true);
    }

    static WorkerProcess start(ProcessBuilder program, Path log) throws IOException {
        WorkerProcess worker =
                new WorkerProcess(program.redirectError(log.toFile()).start(), log);
        new Thread(worker::read, "worker-output").start();
        return worker;
    }

    private void read() {
        process.inputReader(UTF_8)
                .lines()
                .forEach(line ->
                        reply(line.startsWith("ready ") ? "ready" : line).complete(line));
    }

    Set<String> handlers() {
        return Set.of(await("ready").substring("ready ".length()).split(" ", -1));
    }

    void work(String service, String room, String handler, int slots, boolean parksAtOnce) {
        input.println("work %s %s %s %d %b".formatted(service, room, handler, slots, parksAtOnce));
        awaitOnce("did work " + service);
    }

    void stop(String service) {
        input.println("stop " + service);
        awaitOnce("did stop " + service);
    }

    /** Returns the warnings of replays that were repeated at their first pace. Java's name the job, and the others the service. */
    List<String> pacedReplays(String service, List<String> jobs) throws IOException {
        return new String(Files.readAllBytes(log), UTF_8)
                .lines()
                .filter(line -> line.contains(" pace"))
                .filter(line ->
                        line.contains("'" + service + "'") || jobs.stream().anyMatch(line::contains))
                .toList();
    }

    private CompletableFuture<String> reply(String start) {
        return replies.computeIfAbsent(start, absent -> new CompletableFuture<>());
    }

    private void awaitOnce(String line) {
        await(line);
        replies.remove(line);
    }

    private String await(String start) {
        CompletableFuture<String> reply = reply(start);
        CompletableFuture.anyOf(reply, process.onExit())
                .completeOnTimeout("", HangLimit.SECONDS, TimeUnit.SECONDS)
                .join();
        if (!reply.isDone()) {
            throw new AssertionError("the worker has not written '" + start + "': see " + log);
        }
        return reply.join();
    }

    /** Kills the worker and its gateway, since some handlers never end. */
    @Override
    public void close() {
        List<ProcessHandle> gateways = process.descendants().toList();
        process.destroyForcibly();
        gateways.forEach(ProcessHandle::destroyForcibly);
        process.onExit().orTimeout(HangLimit.SECONDS, TimeUnit.SECONDS).join();
    }
}
