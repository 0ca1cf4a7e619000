package io.unibus.bootstrap.health;

import java.util.List;

/**
 * A kind of record in the buckets that not every release can read. Whoever writes one asks {@link RecordGate#mayWrite}
 * first.
 *
 * @param name what waits for it, in the words of an operator, such as {@code "invitation codes"}
 * @param level the record level of the first release that reads it. A release that adds kinds gives them the next level
 */
public record RecordKind(String name, int level) {
    /** The level of the records that every release since 0.1 reads. */
    public static final int FIRST_LEVEL = 1;

    /** The streams of histories on subjects to which the servers of 0.1 pass no messages. */
    public static final RecordKind ONE_WAY_HISTORIES = new RecordKind("protected histories", 2);

    /** The rooms that are queues, with their links and streams. */
    public static final RecordKind QUEUES = new RecordKind("queues", 3);

    /** The streams of stored files, which older nodes neither serve nor back up. */
    public static final RecordKind FILES = new RecordKind("files", 3);

    /** The rooms whose history is in a shared stream. */
    public static final RecordKind SHARED_HISTORIES = new RecordKind("shared histories", 3);

    /** The rooms with a table of rights, and the invitations for guests. */
    public static final RecordKind LIMITS = new RecordKind("limited members", 4);

    /** The rooms whose limits have changed, with their links of version 3. */
    public static final RecordKind RESIZES = new RecordKind("resized rooms", 5);

    /** All kinds above the first level that this release reads. */
    public static final List<RecordKind> KNOWN =
            List.of(ONE_WAY_HISTORIES, QUEUES, FILES, SHARED_HISTORIES, LIMITS, RESIZES);

    /** Returns the record level of a node that reads the given kinds. */
    public static int levelOf(List<RecordKind> kinds) {
        return kinds.stream().mapToInt(RecordKind::level).max().orElse(FIRST_LEVEL);
    }
}
