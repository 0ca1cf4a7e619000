package io.unibus.client.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One message to an agent, and what the agent did about it. Immutable. Only the library implements this interface. */
public interface ConversationTurn {
    /** The states of a turn. */
    enum State {
        OPEN,
        FINISHED,
        /** Its job has failed, or was cancelled. */
        INTERRUPTED
    }

    /** The states of a call of a tool. A call only moves down this list. */
    enum CallState {
        BEGUN,
        ASKING,
        APPROVED,
        /** It was declined, or has thrown. */
        FAILED,
        DONE
    }

    /**
     * The text of one call of the model.
     *
     * @param number that of the call in its turn, from 1
     */
    record SaidText(int number, String text) {}

    /**
     * A call of a tool.
     *
     * @param key tells it from the other calls of its turn
     * @param arguments the first 500 characters of what the model wrote
     * @param after the number of the last text before it, or 0
     */
    record ToolCall(String key, String tool, String arguments, CallState state, int after) {}

    /** Returns the id of its job. */
    String job();

    String service();

    /** Returns the name of the integration that writes its messages. */
    String format();

    State state();

    Instant begun();

    String input();

    List<SaidText> said();

    /** Returns all that the model has said, with blank lines between its calls. */
    String text();

    List<ToolCall> calls();

    /** Returns the new messages of a finished turn as a JSON array, unless they were too large to keep. */
    Optional<String> messages();
}
