package io.unibus.protocol.internal.queue;

import io.unibus.protocol.HistoryPolicy;

/**
 * The limits that follow from the size of a queue. They are rules of the ledger, and so never change.
 *
 * @param budget the room's {@code max_bytes}, which limits the pinned frames
 */
public record QueueSizes(long budget) {
    private static final long LEAST_LOG_BYTES = 8L << 20;
    private static final long MAX_STATE_BYTES = 128L << 20;

    public static QueueSizes of(HistoryPolicy policy) {
        return new QueueSizes(policy.maxBytes());
    }

    /** Returns the size at which the log discards new frames. */
    public long logBytes() {
        return Math.max(budget, LEAST_LOG_BYTES);
    }

    /** Returns the limit of the weight of the ledger's state. */
    public long stateBytes() {
        return Math.min(logBytes() / 4, MAX_STATE_BYTES);
    }

    /** Returns the number of done jobs whose key or file the ledger remembers. */
    public long doneJobs() {
        return stateBytes() / 128;
    }

    /** Returns the largest sealed checkpoint that a node must take. */
    public long checkpointBytes() {
        return 3 * stateBytes();
    }

    /** Returns a limit for the pins of a manifest, and for its files. Each weighs at least 64, or belongs to a done job. */
    public long manifestItems() {
        return stateBytes() / 64 + doneJobs();
    }

    /** Returns the size of the largest manifest and sealed checkpoint together. */
    public long uploadBytes() {
        return checkpointBytes() + stateBytes() / 2;
    }

    /** Returns a node's limit of the kept frames, with a margin. Only a false checkpoint pins more than the budget. */
    public long keptFrameBytes() {
        return budget + stateBytes();
    }

    /** Returns a node's limit of the checkpoints and the uploads together: the base, the newest two, and one more. */
    public long partBytes() {
        return 4 * uploadBytes();
    }

    /** Returns what a node reserves for the queue, which is the most that both its streams hold together. */
    public long reservedBytes() {
        return logBytes() + keptFrameBytes() + partBytes();
    }
}
