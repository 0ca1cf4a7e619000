package io.unibus.node.history.stream;

/**
 * The range of sequences in a history, as reported by the leader of its stream.
 *
 * @param first the oldest; {@code last + 1} if the history is empty
 * @param last the newest, even if it has expired since; 0 if nothing was ever stored
 */
public record HistoryRange(long first, long last) {
    public static final HistoryRange EMPTY = new HistoryRange(1, 0);
}
