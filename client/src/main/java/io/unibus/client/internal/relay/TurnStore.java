package io.unibus.client.internal.relay;

import io.unibus.client.job.ConversationTurn;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.RoomConversations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The conversations of a queue as a gateway uses them: it writes the turns of its programs, and reads in pages. Thread-safe. */
public interface TurnStore extends RoomConversations {
    /** The limit of a turn's messages, and of its history. */
    int MAX_BYTES = 8 << 20;

    /**
     * The options of an agent.
     *
     * @param recall the limit of a history, in bytes
     * @param keepsBeginning whether a full history drops many turns at once, so that it begins alike for many turns
     * @param dropsOldest whether the service's conversations may be dropped early to make space
     */
    record TurnTerms(String format, Duration keep, int recall, boolean keepsBeginning, boolean dropsOldest) {}

    /**
     * A turn with what its agent remembers.
     *
     * @param history the messages of earlier turns, as one JSON array
     * @param untold the turns after those, of which the history has nothing
     */
    record BegunTurn(ConversationTurn turn, Optional<String> group, String history, List<ConversationTurn> untold) {}

    /** A part of a list, and the place after which the next part begins. */
    record ListPart<T>(List<T> items, Optional<String> next) {}

    static TurnStore of(JobQueue queue) {
        return (TurnStore) queue.conversations();
    }

    /** Stores the turn of an open job unless an earlier run has done so. */
    BegunTurn begin(String job, String input, TurnTerms terms);

    /** Keeps a text, unless the turn has one with that number. */
    void noteText(String job, ConversationTurn.SaidText text);

    /** Keeps the state of a call, unless the call has come further. */
    void noteCall(String job, String key, String tool, String arguments, ConversationTurn.CallState state);

    /** Lowers the recall of the job's later runs. */
    void noteRecall(String job, int bytes);

    /** Stores the messages of a turn, unless it has finished before. */
    void finish(String job, Optional<String> messages);

    /** Returns some conversations. The first part begins after the empty text. */
    ListPart<RoomConversations.ConversationInfo> listAfter(String place);

    /** Returns at most so many conversations, the latest first. */
    List<RoomConversations.ConversationInfo> latest(int count);

    /** Returns some turns. The first part begins after the empty text. */
    ListPart<ConversationTurn> turnsAfter(String place, String group, Optional<String> service);

    /** Returns the last turns of a conversation without their messages, oldest first. */
    List<ConversationTurn> lastTurns(String group, String service, int count);
}
