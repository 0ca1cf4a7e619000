package io.unibus.client.call;

/** A change among the instances that are present in a room. */
public record PresenceEvent(Kind kind, InstanceInfo instance) {
    /** The kinds of change. */
    public enum Kind {
        CAME,
        /** It offers other services than before. */
        CHANGED,
        /** It has left, was removed from the room, or missed three announcements. */
        WENT
    }
}
