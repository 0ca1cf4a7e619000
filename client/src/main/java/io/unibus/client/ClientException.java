package io.unibus.client;

import org.jspecify.annotations.Nullable;

/**
 * The superclass of all failures of this library. The message is a sentence for people that says what went wrong and
 * what to do about it. Never holds a seed or a room key.
 */
public abstract sealed class ClientException extends RuntimeException
        permits AmbiguousRoomException,
                CallException,
                ClientClosedException,
                IdentityException,
                MessageDroppedException,
                OutboxFullException,
                OutcomeUnknownException,
                OutdatedLibraryException,
                ProblemException,
                RevokedException,
                RoomForgedException,
                RoomForkedException,
                RoomRolledBackException,
                SavedReaderException,
                SealingException,
                StateDirectoryException,
                UnexpectedAnswerException,
                UnreachableException,
                UntrustedNodeException {
    private static final long serialVersionUID = 1L;

    ClientException(String message) {
        super(message);
    }

    ClientException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
