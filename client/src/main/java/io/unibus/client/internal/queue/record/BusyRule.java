package io.unibus.client.internal.queue.record;

/** The choices of a submission if its group has an open job, in the order of the codes. The names are those of the public {@code IfBusy}. */
public enum BusyRule {
    WAIT,
    SKIP,
    REPLACE
}
