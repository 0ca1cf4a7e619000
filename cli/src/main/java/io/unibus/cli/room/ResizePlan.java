package io.unibus.cli.room;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.util.ArrayList;
import java.util.List;

/** The effects of a resize, in words for the owner who confirms it. */
record ResizePlan(boolean isQueue, HistoryPolicy before, HistoryPolicy after) {
    boolean deletes() {
        return isSmaller() || isShorter();
    }

    private boolean isSmaller() {
        return after.maxBytes() < before.maxBytes();
    }

    private boolean isShorter() {
        return after.maxAge().compareTo(before.maxAge()) < 0;
    }

    static String describe(HistoryPolicy limits) {
        return RoomUsage.size(limits.maxBytes()) + " for " + limits.ageText();
    }

    List<String> consequences() {
        List<String> lines = new ArrayList<>();
        lines.add("the limits change from " + describe(before) + " to " + describe(after));
        if (after.maxBytes() > before.maxBytes()) {
            lines.add("each node reserves up to " + reserved(after) + " for the room, in place of " + reserved(before)
                    + (isQueue ? ", and a queue cannot shrink again" : ""));
        }
        if (isSmaller()) {
            lines.add("the oldest messages beyond " + RoomUsage.size(after.maxBytes()) + " are deleted");
        }
        if (isShorter()) {
            lines.add(
                    isQueue
                            ? "failed jobs, results and keys are deleted if their job has ended more than "
                                    + after.ageText() + " ago"
                            : "messages that are older than " + after.ageText() + " are deleted");
        }
        return lines;
    }

    private String reserved(HistoryPolicy limits) {
        return RoomUsage.size(isQueue ? QueueSizes.of(limits).reservedBytes() : limits.maxBytes());
    }
}
