package io.unibus.embeddednats;

/**
 * Receives the log lines of the children of level INFO and above, except those about a single client. It is called in
 * order on its own thread and may block; no child waits for it. When it is 1000 lines behind, lines are dropped.
 * {@link ServerTrouble} interprets some lines.
 */
@FunctionalInterface
public interface LogListener {
    /** Called when a child has logged a line. */
    void said(LogLine line);
}
