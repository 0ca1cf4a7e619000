package io.unibus.store.nats;

import java.util.Arrays;

/** The answers of JetStream that callers tell apart. The numbers are those of {@code server/errors.json} in nats-server. */
public enum AnswerCode {
    SUCCESS(0),
    /** No server listens: the stream is missing, or has no leader. */
    UNHEARD(0),
    NOT_JSON(0),
    OTHER_ERROR(0),

    TOO_FEW_SERVERS(10005),
    CLUSTER_UNAVAILABLE(10008),
    NOT_LEADER(10009),
    NO_RESOURCES(10023),
    NO_MESSAGE(10037),
    DISABLED_FOR_ACCOUNT(10039),
    NOT_A_MEMBER(10044),
    /** A stream of that name exists with another configuration, or is being created. */
    NAME_IN_USE(10058),
    /** A server that has not opened a stream yet says this too. */
    NO_STREAM(10059),
    WRONG_LAST_SEQUENCE(10071),
    /** A server without a cluster was asked for several replicas. */
    REPLICAS_UNSUPPORTED(10074),
    DISABLED(10076),
    STREAM_OFFLINE(10118),
    RESTORED_NAME_IN_USE(10130),
    LAST_SEQUENCE_NOT_READY(10163),
    /** Another write of the subject is under way, and its outcome is open. */
    SUBJECT_IN_FLIGHT(10164),
    /** A message of an atomic batch was lost. */
    INCOMPLETE_BATCH(10176),
    /** Nothing was written, since the stream has lately stored a message with the same id. */
    DUPLICATE(10201),
    TOO_MANY_BATCHES(10210);

    /** The server's number of the error; 0 if it has none. */
    private final int number;

    AnswerCode(int number) {
        this.number = number;
    }

    public static AnswerCode ofError(int number) {
        return Arrays.stream(values())
                .filter(code -> number != 0 && code.number == number)
                .findFirst()
                .orElse(OTHER_ERROR);
    }
}
