package io.unibus.client.internal.http;

import java.util.Optional;

/** The ways in which a node stores the new messages of a room. */
public enum HistoryStorage {
    /** The servers store them without a node. */
    OWN_STREAM,
    /** The node of the sender's connection stores them. */
    SHARED,
    /** The node drops them for lack of space. */
    SHARED_AND_FULL;

    /** Parses the header {@code Unibus-Shared-History}. */
    public static HistoryStorage ofHeader(Optional<String> value) {
        return value.map(state -> state.equals("full") ? SHARED_AND_FULL : SHARED)
                .orElse(OWN_STREAM);
    }
}
