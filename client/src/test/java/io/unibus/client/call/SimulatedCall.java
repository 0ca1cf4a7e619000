package io.unibus.client.call;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** One call in simulated time: what its caller and its handlers do, what they saw, and whether that is what calls promise. */
final class SimulatedCall {
    static final String SERVICE = "work";
    static final String NUMBER = "number";

    private static final String OWN_CODE = "unlucky";
    /** The grain of the client's timer, and the waits for threads. */
    private static final Duration LATENESS = Duration.ofMillis(30);

    enum Form {
        REQUEST,
        FUTURE,
        STREAM,
        TWO_WAY
    }

    /**
     * @param pause the time that the handler takes for each part
     * @param fails whether the handler ends with an error of its own after the last part
     */
    record Plan(
            Form form,
            int bodyLength,
            int parts,
            int partLength,
            Duration pause,
            boolean fails,
            boolean isIdempotent,
            Optional<Duration> timeout) {}

    private final int number;
    private final Plan plan;
    private final SimulatedPeer caller;
    private final SimulatedProcess process;
    private final List<String> received = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();
    private int runs;
    private Optional<CallException> error = Optional.empty();
    private Optional<Duration> took = Optional.empty();

    SimulatedCall(int number, Plan plan, SimulatedPeer caller) {
        this.number = number;
        this.plan = plan;
        this.caller = caller;
        this.process = caller.process();
    }

    /** Begins the call on a thread of the caller's program. */
    void begin(BusRoom room) {
        process.executor(ClientRuntime.Work.CALLS).execute(() -> {
            caller.note("begins call " + number + ": " + plan);
            long begin = process.runningNanos();
            try {
                make(room);
            } catch (CallException e) {
                error = Optional.of(e);
            } catch (ClientClosedException e) {
                error = Optional.of(new CallException(CallException.NO_WORKER, "the room was closed before the call"));
            }
            took = Optional.of(Duration.ofNanos(process.runningNanos() - begin));
            caller.note("ends call " + number + " as " + outcome());
        });
    }

    private void make(BusRoom room) {
        CallRequest request = CallRequest.to(SERVICE).header(NUMBER, Integer.toString(number));
        request = plan.timeout().map(request::timeout).orElse(request);
        request = plan.isIdempotent() ? request.idempotent() : request;
        switch (plan.form()) {
            case REQUEST -> received.add(room.request(request.text(body())).text());
            case FUTURE -> {
                var reply = room.requestAsync(request.text(body()));
                process.await(reply, Duration.ofHours(1));
                error = reply.handle((answer, failure) -> Optional.ofNullable((CallException) failure))
                        .getNow(Optional.empty());
                if (error.isEmpty()) {
                    received.add(reply.join().text());
                }
            }
            case STREAM -> room.stream(request.text(body())).forEach(part -> received.add(part.text()));
            case TWO_WAY -> converse(room.call(request));
        }
    }

    private void converse(OutgoingCall call) {
        for (int part = 0; part < plan.parts(); part++) {
            call.send(question(part));
            call.next().map(CallPart::text).ifPresent(received::add);
        }
        call.finish();
        call.forEach(part -> received.add(part.text()));
    }

    /** Handles the call in a run of a worker. */
    void handle(IncomingCall call, SimulatedPeer worker, SimulatedProcess run) {
        worker.note("runs call " + number);
        int attempt = ++runs;
        boolean isTwoWay = plan.form() == Form.TWO_WAY;
        require(isTwoWay || call.text().equals(body()), "gave its handler another body");
        for (int part = 0; part < plan.parts(); part++) {
            require(
                    !isTwoWay || call.next().map(CallPart::text).equals(Optional.of(question(part))),
                    "gave its handler another part");
            boolean unused = !plan.pause().isZero() && run.await(() -> false, plan.pause());
            call.send(answer(attempt, part));
        }
        require(!isTwoWay || call.next().isEmpty(), "gave its handler a part too many");
        if (plan.fails()) {
            throw new CallException(OWN_CODE, "as planned");
        }
    }

    private String body() {
        return fill(number + "?", plan.bodyLength());
    }

    private String question(int part) {
        return number + "?" + part;
    }

    private String answer(int attempt, int part) {
        return fill(number + "/" + attempt + "/" + part + " ", plan.partLength());
    }

    private static String fill(String text, int length) {
        return text.repeat(1 + length / text.length());
    }

    /** Returns {@code answer}, the code of the error, or {@code open}. */
    String outcome() {
        return took.isEmpty() ? "open" : error.map(CallException::code).orElse("answer");
    }

    boolean wasRepeated() {
        return runs > 1;
    }

    /**
     * Returns the promises that the call has broken. Call it once everything has come to rest.
     *
     * @param mustSurvive whether there were only faults that a call which has begun outlasts
     */
    List<String> judge(boolean mustSurvive) {
        boolean isWhole = outcome().equals("answer") || outcome().equals(OWN_CODE);
        CallException.Ran ran = error.map(CallException::ran).orElse(CallException.Ran.YES);
        require(plan.isIdempotent() || runs <= 1, "ran twice");
        if (took.isEmpty()) {
            require(!process.isRunning(), "has not ended");
            return broken;
        }
        require(deadline().orElse(took.get()).plus(LATENESS).compareTo(took.get()) >= 0, "took " + took.get());
        require(ran != CallException.Ran.NO || runs == 0, "ran, and says that it did not");
        require(ran != CallException.Ran.YES || isWhole, "ended as " + error);
        require(ran != CallException.Ran.YES || runs > 0, "did not run, and says that it did");
        require(!isWhole || plan.fails() == error.isPresent(), "has another end than its handler");
        require(
                runs == 0
                        ? received.isEmpty()
                        : IntStream.rangeClosed(1, runs).anyMatch(attempt -> isFrom(attempt, isWhole)),
                "got " + received.size() + " parts that are not those of one run");
        require(!mustSurvive || isWhole || runs == 0 || deadline().isPresent(), "broke off as " + error);
        return broken;
    }

    private boolean isReadWhole() {
        return plan.form() == Form.REQUEST || plan.form() == Form.FUTURE;
    }

    private Optional<Duration> deadline() {
        return plan.timeout().or(() -> Optional.of(CallRequest.DEFAULT_TIMEOUT).filter(limit -> isReadWhole()));
    }

    private boolean isFrom(int attempt, boolean isWhole) {
        List<String> sent = IntStream.range(0, plan.parts())
                .mapToObj(part -> answer(attempt, part))
                .toList();
        if (isReadWhole()) {
            return received.equals(error.isPresent() ? List.of() : List.of(String.join("", sent)));
        }
        return received.equals(isWhole ? sent : sent.subList(0, Math.min(received.size(), sent.size())));
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            broken.add("call " + number + " " + otherwise);
        }
    }
}
