package io.unibus.mcp.rooms;

import java.time.Duration;

/** The place where the messages of a room wait for {@code read}. Thread-safe. */
interface MessageSource {
    /** Returns the cursor of a reader that has none, and that wants to look this far back into a history. */
    String firstCursor(Duration past);

    /**
     * Adds the messages after the cursor of a page to it, until it is full.
     *
     * @throws ToolException when the cursor is not one of this room
     */
    void fill(MessagePage page);

    static ToolException invalidCursor() {
        return new ToolException(
                ToolException.INVALID_ARGUMENT,
                "This is no cursor of this room. Give that of its last `read` unchanged, or leave it out.");
    }
}
