package io.unibus.client.internal.queue.ledger;

/** A schedule with its next tick. The ledger reads neither its line nor its zone. */
public record LedgerSchedule(String name, String cron, String zone, long next, JobSource source) {
    public int weight() {
        return 256
                + QueueSpace.weightOf(name + cron + zone + source.terms().group())
                + source.terms().team().weight();
    }

    LedgerSchedule at(long tick) {
        return new LedgerSchedule(name, cron, zone, tick, source);
    }
}
