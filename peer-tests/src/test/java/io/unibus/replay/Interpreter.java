package io.unibus.replay;

import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/** Runs generated handlers with one library, and reports what happens. It decides and judges nothing. */
interface Interpreter extends AutoCloseable {
    /**
     * The content of a job.
     *
     * @param allow the endpoints that a wait for a former member hears
     * @param signals the names of the signals that a fake job has from its start
     * @param answers the answers that it has, in their order
     */
    record Script(long seed, List<String> allow, List<String> signals, List<Answer> answers, List<Op> handler) {
        String toJson() {
            return JsonMapper.shared().writeValueAsString(this);
        }

        static Script parse(String json) {
            return JsonMapper.shared().readValue(json, Script.class);
        }
    }

    record Answer(String name, String text, String comment) {}

    /** The receiver of events. */
    interface World {
        /**
         * Takes an event, and returns its answer.
         *
         * @param event {@code run}, {@code begin}, {@code work} or {@code end}, as in {@link ReplayModel}; or {@code over} at the end of a run
         */
        String report(long seed, int run, String event, int id, String outcome);
    }

    /** Begins to work on the services {@code handler}, {@code child} and {@code twin} of a queue. */
    void work(String room);

    /** Runs the fake job of a seed once more, and returns the outcome. */
    String runFake(Script script);

    /** Returns whether branches are threads, which may reach their first call only after the job has parked. */
    boolean usesThreads();

    @Override
    void close();
}
