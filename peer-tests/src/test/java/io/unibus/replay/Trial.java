package io.unibus.replay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** One generated handler with its model, and its events up to the first breach. Thread-safe. */
final class Trial {
    private static final int MAX_EVENTS = 5_000;

    final long seed;
    final List<Op> handler;
    private final String place;

    @GuardedBy("this")
    private final ReplayModel model;

    @GuardedBy("this")
    private final List<String> events = new ArrayList<>();

    @GuardedBy("this")
    private Optional<String> breach = Optional.empty();

    private volatile Runnable beforeRun = () -> {};

    Trial(String place, long seed, List<Op> handler, boolean usesThreads, LongSupplier clock) {
        this.place = place;
        this.seed = seed;
        this.handler = handler;
        this.model = new ReplayModel(handler, usesThreads, clock, this::fail);
    }

    /** Sets an action for which each run of the handler waits. */
    void beforeEachRun(Runnable action) {
        beforeRun = action;
    }

    /** Implements {@link Interpreter.World#report}. */
    String report(int run, String event, int id, String outcome) {
        if (event.equals("run")) {
            beforeRun.run();
        }
        return judge(run, event, id, outcome);
    }

    private synchronized String judge(int run, String event, int id, String outcome) {
        String where = (run == 0 ? "child" : "run " + run) + ": #" + id;
        switch (event) {
            case "run" -> {
                note("a run begins");
                return model.beginRun().stream().map(String::valueOf).collect(Collectors.joining(" "));
            }
            case "work" -> {
                String fate = model.work(run, id);
                note(where + " works: " + fate);
                return breach.isEmpty() ? fate : Op.Fate.FAIL + " breach";
            }
            case "begin" -> model.begin(run, id);
            case "end" -> {
                note(where + " gives " + outcome);
                model.end(run, id, outcome);
            }
            default -> {} // the answer to the end of a run shows that all its events have arrived
        }
        return "-";
    }

    synchronized void tell(String event, Consumer<ReplayModel> change) {
        note(event);
        change.accept(model);
    }

    synchronized <T> T ask(Function<ReplayModel, T> query) {
        return query.apply(model);
    }

    synchronized void note(String event) {
        if (events.size() == MAX_EVENTS) {
            fail("the job does not end");
        } else if (breach.isEmpty()) {
            events.add(event);
        }
    }

    synchronized void fail(String rule) {
        breach = breach.or(() -> Optional.of(rule));
    }

    synchronized boolean hasFailed() {
        return breach.isPresent();
    }

    synchronized int countOf(String event) {
        return Collections.frequency(events, event);
    }

    synchronized int eventCount() {
        return events.size();
    }

    List<Op.Wait> waits() {
        return Op.find(Op.Wait.class, handler).toList();
    }

    synchronized String headline() {
        return "-Dunibus.seed=" + seed + " in " + place + ": " + breach.orElse("passed");
    }

    synchronized String describe() {
        return headline() + "\nThe handler:\n" + Op.print(handler) + "Its events:\n"
                + String.join("\n", events).indent(2);
    }
}
