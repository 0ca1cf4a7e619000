package io.unibus.client.run;

import io.unibus.client.CallException;
import io.unibus.client.SimulatedTime;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.run.RunThreads;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.frame.MessageType;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hosts one run of {@link RunVectorsTest} in simulated time, and writes down what it does. */
final class VectorHost implements RunHost, RunThreads {
    private static final long IDLE_MILLIS = 5_000;
    private static final Pattern QUOTED = Pattern.compile("'(.+?)'");

    /** The state that lasts from one run to the next. */
    static final class Queue {
        final Map<String, CallPart> steps = new LinkedHashMap<>();
        final List<RunEvent> events = new ArrayList<>();
        final Map<String, Long> ends = new HashMap<>();
        final Map<String, Integer> tries = new HashMap<>();
        long due;
        boolean mayDiverge;
    }

    final List<String> trace = new ArrayList<>();
    final Queue queue;
    private final SimulatedTime time;
    private final List<RunEvent> past;
    private final List<RunEvent> unstored = new ArrayList<>();
    private final long start;
    private Optional<CallException> cancellation = Optional.empty();

    VectorHost(SimulatedTime time, Queue queue) {
        this.time = time;
        this.queue = queue;
        this.past = List.copyOf(queue.events);
        this.start = time.nanos();
    }

    @Override
    public boolean mayDiverge() {
        return queue.mayDiverge;
    }

    /** Returns a job with the few methods that an engine calls. */
    IncomingJob job() {
        return (IncomingJob) Proxy.newProxyInstance(
                IncomingJob.class.getClassLoader(),
                new Class<?>[] {IncomingJob.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id", "service" -> "test";
                    case "attempt" -> 1;
                    case "headers" -> Map.of();
                    case "isCancelled" -> cancellation.isPresent();
                    case "cancellation" -> cancellation;
                    case "findStep" -> Optional.ofNullable(queue.steps.get((String) arguments[0]));
                    case "storeStep" ->
                        store((String) arguments[0], new CallPart((MessageType) arguments[1], (byte[]) arguments[2]));
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Ends the run, unless it has ended. */
    void end(String outcome) {
        if (cancellation.isEmpty()) {
            long seconds = Duration.ofNanos(time.nanos() - start).toSeconds();
            trace.add(seconds == 0 ? outcome : outcome + " after " + seconds + " s");
            cancellation = Optional.of(new CallException(CallException.ENDED, outcome));
        }
    }

    private CallPart store(String name, CallPart value) {
        storeEvents("stores " + name);
        queue.steps.put(name, value);
        return value;
    }

    private void storeEvents(String deed) {
        String events = unstored.stream().map(VectorHost::describe).collect(Collectors.joining("; "));
        trace.add(events.isEmpty() ? deed : deed + ": " + events);
        queue.events.addAll(unstored);
        unstored.clear();
    }

    private static String describe(RunEvent event) {
        if (event.kind() == RunEvent.Kind.KEEP) {
            return "keep " + event.operation() + " " + event.error().replace('\n', '/');
        }
        return Stream.of(
                        event.kind().name().toLowerCase(Locale.ROOT),
                        event.operation(),
                        event.role() == RunEvent.Role.UNKNOWN
                                ? ""
                                : event.role().name().toLowerCase(Locale.ROOT),
                        event.outer().isEmpty() ? "" : "in " + event.outer(),
                        event.error().isEmpty() ? "" : describeError(event.error()),
                        event.kind() == RunEvent.Kind.PACE ? event.counts() : "")
                .filter(word -> !word.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private static String describeError(String text) {
        JsonObject error = JsonObject.parse(text.getBytes(StandardCharsets.UTF_8));
        return error.number("try")
                .map(number -> "try %d, pause %d, parked %d"
                        .formatted(number, error.requiredLong("pause"), error.requiredLong("parked")))
                .orElse("error");
    }

    @Override
    public List<RunEvent> past() {
        return past;
    }

    @Override
    public List<String> steps(int from) {
        return queue.steps.keySet().stream().skip(from).toList();
    }

    @Override
    public void note(List<RunEvent> events) {
        unstored.addAll(events);
    }

    @Override
    public void setHeld(boolean isHeld) {
        if (isHeld && (trace.isEmpty() || !trace.get(trace.size() - 1).equals("holds"))) {
            trace.add("holds");
        }
    }

    @Override
    public void save(List<String> withdrawn) {
        if (!unstored.isEmpty()) {
            storeEvents("saves");
        }
    }

    @Override
    public CompletableFuture<Wake> watch(List<String> waits, State state) {
        long millis = state == State.RESUMING ? 0 : Math.max(0, firstEndOf(waits) - millis());
        CompletableFuture<Wake> wake = new CompletableFuture<>();
        if (state == State.IDLE && millis >= IDLE_MILLIS) {
            wake.complete(Wake.PARK);
        } else {
            time.after(Duration.ofMillis(millis), () -> wake.complete(new Wake(waits, false)));
        }
        return wake;
    }

    private long firstEndOf(List<String> waits) {
        return waits.stream()
                .mapToLong(wait -> queue.ends.getOrDefault(wait, 0L))
                .min()
                .orElse(0);
    }

    @Override
    public void park(List<String> waits) {
        end("parks");
        queue.due = firstEndOf(waits);
    }

    @Override
    public void restart() {
        end("is replayed at once");
    }

    @Override
    public void stick(String reason) {
        end(QUOTED.matcher(reason)
                .results()
                .map(name -> name.group(1))
                .collect(Collectors.joining(" and ", "is stuck at ", "")));
    }

    @Override
    public Optional<Ended<Boolean>> sleep(String name, Duration duration) {
        if (!queue.steps.containsKey(name)) {
            store(name, new CallPart(MessageType.BYTES, new byte[0]));
        }
        return pause(name, queue.ends.getOrDefault(name, millis() + duration.toMillis()));
    }

    @Override
    public long millis() {
        return Duration.ofNanos(time.nanos()).toMillis();
    }

    @Override
    public Optional<Ended<Boolean>> pause(String name, long untilMillis) {
        queue.ends.put(name, untilMillis);
        return untilMillis <= millis() ? Optional.of(new Ended<>(true, untilMillis)) : Optional.empty();
    }

    @Override
    public Optional<Ended<List<ChildJob>>> spawn(String name, Map<String, JobRequest> children) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Ended<List<ChildOutcome>>> join(String name, List<String> children, Optional<Duration> timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Ended<Optional<JobSignal>>> signal(String name, SignalWait wait) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Ended<Optional<JobAnswer>>> ask(String name, JobQuestion question, boolean inTurn) {
        throw new UnsupportedOperationException();
    }

    @Override
    public RunThreads threads() {
        return this;
    }

    @Override
    public long nanoTime() {
        return time.nanos();
    }

    @Override
    public Duration turn() {
        return Duration.ofMillis(20);
    }

    @Override
    public void start(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        time.after(delay, () -> time.runApart(task, () -> true));
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
        return time.passUntil(event::isDone, limit);
    }
}
