package io.unibus.cluster.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A process that carries out commands with the library of one {@link Language}: {@link JavaDriver}, or a program in
 * {@code src/test/drivers}. It judges nothing. For one thread; the creator ends it.
 *
 * <p>A command is a line of words after a number, and runs beside the others until it is done or gets {@code stop}. It
 * reports lines after the same number: {@code error CODE RAN} if it fails, and at last {@code end}. Content is {@code
 * TYPE:HEX}; a start is {@code now}, {@code beginning}, {@code saved} or a position.
 *
 * <pre>
 * whoami                                the endpoint
 * create ENDPOINT                       the id of a new room with history, to which the endpoint is invited
 * create-queue ENDPOINT                 the same for a queue
 * publish ROOM CONTENT                  the position
 * subscribe, history ROOM START         "open" if it subscribes; position, sender and content of each message
 * serve, work ROOM SERVICE              "open", and what the handler of that name says
 * request ROOM SERVICE CONTENT MILLIS   worker and content
 * stream ROOM SERVICE CONTENT MILLIS    each part
 * chat ROOM SERVICE CONTENT...          the answer to each part before the next is sent, then the remaining parts
 * present, presence ROOM                "open" if it watches; the kind of each event; endpoint and [services]
 * submit ROOM SERVICE CONTENT KEY       the id of a job with one attempt, then worker and content
 * jobs ROOM                             id and state of each open or failed job
 * </pre>
 */
final class Driver {
    private final Process process;
    private final Path log;
    private final PrintStream commands;
    private final Map<String, Task> tasks = new ConcurrentHashMap<>();
    private final List<Task> running = new ArrayList<>();

    private Driver(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    /** Starts the process, and does not wait until it has connected. */
    static Driver start(ProcessBuilder builder, Path log) throws IOException {
        Driver driver = new Driver(builder.redirectError(log.toFile()).start(), log);
        Thread reader = new Thread(driver::readReports, "driver-output");
        reader.setDaemon(true);
        reader.start();
        return driver;
    }

    private void readReports() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] halves = line.split(" ", 2);
                Optional.ofNullable(tasks.get(halves[0])).orElseThrow().add(halves[1]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Begins a command. */
    Task begin(String... words) {
        Task task = new Task(Integer.toString(tasks.size()), words[0]);
        tasks.put(task.number, task);
        running.add(task);
        commands.println(task.number + " " + String.join(" ", words));
        return task;
    }

    /** Begins a command that lasts, and returns when it is in effect. */
    Task open(String... words) {
        Task task = begin(words);
        Await.until(task.name + " to be in effect", HangLimit.DURATION, () -> task.isOpen || task.isOver());
        assertThat(task.isOpen)
                .as("%s is in effect; it said %s", task.name, task.lines)
                .isTrue();
        return task;
    }

    /** Runs a command to its end, and returns its lines. */
    List<String> run(String... words) {
        return begin(words).rest();
    }

    /** Runs a command that reports one line, and returns it. */
    String ask(String... words) {
        List<String> lines = run(words);
        assertThat(lines).as(words[0]).hasSize(1);
        return lines.get(0);
    }

    /** Stops all commands that still run. */
    void stopAll() {
        List<Task> stopping = List.copyOf(running);
        running.clear();
        stopping.forEach(Task::stop);
    }

    /** Tells the program to end, and returns at once. */
    void endInput() {
        commands.close();
    }

    /** Requires that the program ends in order after {@link #endInput}. */
    void awaitEnd() throws InterruptedException {
        assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                .as(this::log)
                .isTrue();
        assertThat(process.exitValue()).as(this::log).isZero();
    }

    private String log() {
        try {
            return log + ":\n" + Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One command, with the lines that it has reported and that were not yet taken. */
    final class Task {
        private final String number;
        private final String name;
        private final Queue<String> lines = new ConcurrentLinkedQueue<>();
        private volatile boolean isOpen;
        private volatile boolean hasEnded;

        private Task(String number, String name) {
            this.number = number;
            this.name = name;
        }

        private void add(String line) {
            switch (line) {
                case "open" -> isOpen = true;
                case "end" -> hasEnded = true;
                default -> lines.add(line);
            }
        }

        private boolean isOver() {
            assertThat(process.isAlive()).as(Driver.this::log).isTrue();
            return hasEnded;
        }

        String next() {
            Await.until("a line of " + name, HangLimit.DURATION, () -> !lines.isEmpty() || isOver());
            return Optional.ofNullable(lines.poll()).orElseThrow(() -> new AssertionError(name + " has ended"));
        }

        /** Skips lines up to the first that is wanted, and returns that. */
        String first(Predicate<String> wanted) {
            String line = next();
            return wanted.test(line) ? line : first(wanted);
        }

        /** Waits for the end, and returns the remaining lines. */
        List<String> rest() {
            Await.until("the end of " + name, HangLimit.DURATION, this::isOver);
            return List.copyOf(lines);
        }

        /** Cancels the command as programs in its language do, and waits for its end. */
        void stop() {
            if (!hasEnded) {
                commands.println(number + " stop");
            }
            Await.until("the end of " + name, HangLimit.DURATION, this::isOver);
        }
    }
}
