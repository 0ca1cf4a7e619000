package io.unibus.streams.jetstream;

import io.unibus.protocol.JsonWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Selects messages of a stream, for a get from its leader or from any replica. Immutable. */
public final class MessageQuery {
    private final Consumer<JsonWriter> fields;
    private final @Nullable String lastOf;

    private MessageQuery(Consumer<JsonWriter> fields) {
        this(fields, null);
    }

    private MessageQuery(Consumer<JsonWriter> fields, @Nullable String lastOf) {
        this.lastOf = lastOf;
        this.fields = fields;
    }

    public static MessageQuery lastOf(String subject) {
        return new MessageQuery(json -> json.field("last_by_subj", subject), subject);
    }

    /** Selects the first message of a subject from a sequence on. */
    public static MessageQuery nextOf(String subject, long sequence) {
        return from(sequence).and(json -> json.field("next_by_subj", subject));
    }

    static MessageQuery from(long sequence) {
        return new MessageQuery(json -> json.field("seq", sequence));
    }

    static MessageQuery lastOfEach(List<String> subjects) {
        return new MessageQuery(json -> json.strings("multi_last", subjects));
    }

    MessageQuery batch(int count) {
        return and(json -> json.field("batch", count));
    }

    MessageQuery maxBytes(long bytes) {
        return and(json -> json.field("max_bytes", bytes));
    }

    private MessageQuery and(Consumer<JsonWriter> more) {
        return new MessageQuery(fields.andThen(more));
    }

    /** Returns the subject whose last message is selected; empty for other queries. */
    Optional<String> subjectOfLast() {
        return Optional.ofNullable(lastOf);
    }

    byte[] toBytes() {
        return JsonWriter.object(fields);
    }
}
