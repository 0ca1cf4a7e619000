package io.unibus.client.job;

import java.time.Instant;
import java.util.List;

/**
 * The conversations of the agents in a queue. A conversation has the turns of one service and one group of jobs. Thread-safe.
 * Only the library implements these interfaces.
 */
public interface RoomConversations {
    /** A conversation without its turns. Immutable. */
    interface ConversationInfo {
        String group();

        String service();

        int turns();

        /** Returns about the space that it takes in the queue. */
        long bytes();

        Instant updated();

        /** Returns the time after which a worker deletes it, unless it has an open job. */
        Instant expires();
    }

    /** Returns the conversations, the latest first. */
    List<ConversationInfo> list();

    /** Returns the turns of a group, service by service, and oldest first in each. */
    List<ConversationTurn> turns(String group);

    /** Returns the turns of one conversation, oldest first. */
    List<ConversationTurn> turns(String group, String service);

    /** Deletes the conversations of a group with all services, like {@link #delete(String, String)}. */
    boolean delete(String group);

    /**
     * Deletes a conversation, and returns false if there is none. It cancels a turn that is open. If this member may not, that turn
     * fails as {@code conversation-deleted} when it goes on. From then on, no client shows the contents of its jobs and their
     * children, and none finds those that have ended. Needs the right {@code send}.
     */
    boolean delete(String group, String service);

    /** Returns the used share of the space for conversations. At 1 and above, new turns fail as {@code conversations-full}. */
    double fullness();
}
