package io.unibus.client.internal.queue.record;

/** What a submission does if its group has an open job, in the order of the codes. The names are those of the public {@code IfBusy}. */
public enum BusyRule {
    WAIT,
    SKIP,
    REPLACE
}
