package io.unibus.replay;

import tools.jackson.databind.json.JsonMapper;

/** Runs handlers of {@link BranchOp} with one library, and reports their events as an {@link Interpreter} does. The further event {@code late} gives the length of a native timer that has fired. */
interface BranchWorker extends AutoCloseable {
    /** The event for the warning of a released library that a replay has waited in vain. Its outcome is the text of that warning. */
    String STALL = "stall";

    /** The event for the warning that a replay has diverged, and is repeated at its first pace. Its outcome is that text too. */
    String PACE = "pace";

    /** The content of a job. Its events carry the key in place of a seed, since a seed may run more than once. */
    record Content(long key, BranchOp handler) {
        String toJson() {
            return JsonMapper.shared().writeValueAsString(this);
        }

        static Content parse(String json) {
            return JsonMapper.shared().readValue(json, Content.class);
        }
    }

    /** Begins to work on the services {@code handler} and {@code child} of a queue. */
    void work(String room);

    /** Closes these services, which hands their jobs back. */
    void stop();

    @Override
    void close();
}
