package io.unibus.client.internal.queue.record;

/** The number of jobs that may start within any period of so many milliseconds. 0 starts mean no limit. */
public record StartLimit(int starts, long period) {
    public static final StartLimit NONE = new StartLimit(0, 0);
}
