package io.unibus.bootstrap;

import java.time.Duration;

/**
 * The state of a follower in a Raft group, as reported by the leader.
 *
 * @param current whether the leader considers it current; this stays true for 10 seconds after the last contact
 * @param silentFor the time since the last contact; heartbeats are exchanged every second
 * @param lag the number of entries by which it is behind
 */
public record ReplicaReport(String name, boolean current, boolean offline, Duration silentFor, long lag) {
    /** The longest silence of a present replica. Allows for two late heartbeats. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(3);

    /** Returns whether the replica is present, so that it would acknowledge a write now. */
    public boolean isPresent() {
        return current && isHeard();
    }

    /** Returns whether the leader has heard from the replica lately, even if that is behind. */
    public boolean isHeard() {
        return !offline && silentFor.compareTo(MAX_SILENCE) < 0;
    }

    /** Returns whether the replica is present, and has all entries of the log. */
    public boolean isCaughtUp() {
        return isPresent() && lag == 0;
    }
}
