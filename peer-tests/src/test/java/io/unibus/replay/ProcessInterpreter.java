package io.unibus.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * An interpreter in a process of its own, which ends with its input.
 *
 * <p>It reads the lines {@code work KEY ROOM}, {@code stop KEY -} and {@code fake KEY SCRIPT}, and answers each with {@code reply KEY OUTCOME}. It writes an event as {@code TICKET
 * SEED RUN EVENT ID OUTCOME}. Unless the ticket is 0, it then reads {@code TICKET ANSWER}. It does not wait at the beginning or the end of a call,
 * since that would change the order of its tasks.
 */
final class ProcessInterpreter implements Interpreter, BranchWorker {
    private final Process process;
    private final Path log;
    private final World world;
    private final PrintWriter input;
    private final Map<String, CompletableFuture<String>> replies = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private ProcessInterpreter(Process process, Path log, World world) {
        this.process = process;
        this.log = log;
        this.world = world;
        this.input = new PrintWriter(process.outputWriter(UTF_8), true);
    }

    static ProcessInterpreter start(ProcessBuilder program, Path log, World world) throws IOException {
        ProcessInterpreter started =
                new ProcessInterpreter(program.redirectError(log.toFile()).start(), log, world);
        started.threads.execute(started::read);
        return started;
    }

    private void read() {
        process.inputReader(UTF_8).lines().forEach(line -> take(line.split(" ", 6)));
    }

    private void take(String[] words) {
        if (words[0].equals("reply")) {
            Objects.requireNonNull(replies.remove(words[1])).complete(words[2]);
        } else if (words[3].equals("run")) { // only this event blocks
            threads.execute(() -> answer(words));
        } else {
            answer(words);
        }
    }

    private void answer(String[] words) {
        String answer = world.report(
                Long.parseLong(words[1]), Integer.parseInt(words[2]), words[3], Integer.parseInt(words[4]), words[5]);
        if (!words[0].equals("0")) {
            input.println(words[0] + " " + answer);
        }
    }

    @Override
    public void work(String room) {
        request("work", 0, room);
    }

    @Override
    public void stop() {
        request("stop", 0, "-");
    }

    @Override
    public String runFake(Script script) {
        return request("fake", script.seed(), script.toJson());
    }

    private String request(String command, long key, String argument) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        replies.put(String.valueOf(key), reply);
        input.println(command + " " + key + " " + argument);
        CompletableFuture.anyOf(reply, process.onExit())
                .completeOnTimeout("", HangLimit.SECONDS, TimeUnit.SECONDS)
                .join();
        if (!reply.isDone()) {
            throw new AssertionError("the interpreter has not answered '" + command + " " + key + "': see " + log);
        }
        return reply.join();
    }

    @Override
    public boolean usesThreads() {
        return false;
    }

    @Override
    public void close() {
        List<ProcessHandle> gateways = process.descendants().toList();
        input.close();
        process.onExit()
                .completeOnTimeout(process, HangLimit.SECONDS, TimeUnit.SECONDS)
                .join()
                .destroyForcibly();
        gateways.forEach(ProcessHandle::destroyForcibly);
        threads.shutdownNow();
    }
}
