package io.unibus.streams.jetstream;

/** The answers of JetStream that callers tell apart. The numbers are those of {@code server/errors.json} in nats-server. */
public enum AnswerCode {
    SUCCESS,
    TOO_FEW_SERVERS,
    NO_MESSAGE,
    /** A server that has not opened a stream yet says this too. */
    NO_STREAM,
    /** A stream of that name exists with another configuration, or is being created. */
    NAME_IN_USE,
    WRONG_LAST_SEQUENCE,
    /** Another write of the subject is under way. */
    SUBJECT_IN_FLIGHT,
    /** Nothing was written, since the stream has lately stored a message with the same id. */
    DUPLICATE,
    /** No server listens: the stream is missing, or has no leader. */
    UNHEARD,
    OTHER_ERROR;

    static AnswerCode ofError(int number) {
        return switch (number) {
            case 10005 -> TOO_FEW_SERVERS;
            case 10037 -> NO_MESSAGE;
            case 10058, 10130 -> NAME_IN_USE;
            case 10059 -> NO_STREAM;
            case 10071 -> WRONG_LAST_SEQUENCE;
            case 10164 -> SUBJECT_IN_FLIGHT;
            case 10201 -> DUPLICATE;
            default -> OTHER_ERROR;
        };
    }
}
