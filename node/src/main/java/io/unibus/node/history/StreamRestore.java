package io.unibus.node.history;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.unibus.node.history.stream.HistoryUnavailableException;
import io.unibus.protocol.BusSubjects;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates a stream with JetStream's restore, the only request that lets a client set the sequences and times of
 * messages. The stream takes no other messages until the restore has ended. Use it once.
 */
final class StreamRestore {
    private static final int NO_SUITABLE_PEERS = 10005;
    private static final int STREAM_EXISTS = 10130;

    enum Outcome {
        RESTORED,
        /** There is a stream of that name, which was not changed. */
        EXISTS,
        TOO_FEW_SERVERS
    }

    private final Connection connection;
    private final StreamConfiguration stream;
    private final Duration limit;

    /** @param limit for each answer */
    StreamRestore(Connection connection, StreamConfiguration stream, Duration limit) {
        this.connection = connection;
        this.stream = stream;
        this.limit = limit;
    }

    /**
     * Sends a history, one chunk at a time.
     *
     * @param head its first message, if it has any
     * @param rest the others; read only if the outcome is {@link Outcome#RESTORED}
     * @throws HistoryUnavailableException when the server refuses or does not answer; a part of the stream may exist then
     */
    Outcome run(SnapshotHistory history, Optional<SnapshotMessage> head, HistorySource.Messages rest) {
        String state = "{\"first_seq\":" + head.map(SnapshotMessage::position).orElse(history.last() + 1)
                + ",\"last_seq\":" + history.last() + "}";
        String request = "{\"config\":" + stream.toJson() + ",\"state\":" + state + "}";
        JsonValue begun = ask("$JS.API.STREAM.RESTORE." + stream.getName(), request.getBytes(StandardCharsets.UTF_8));
        int code = JsonValueUtils.readInteger(JsonValueUtils.readObject(begun, "error"), "err_code", 0);
        if (code == STREAM_EXISTS || code == NO_SUITABLE_PEERS) {
            return code == STREAM_EXISTS ? Outcome.EXISTS : Outcome.TOO_FEW_SERVERS;
        }
        requireNoError(begun);
        String inbox = JsonValueUtils.readString(begun, "deliver_subject", "");
        RestoreArchive archive =
                new RestoreArchive(BusSubjects.written(history.room()), chunk -> requireNoError(ask(inbox, chunk)));
        archive.begin(state);
        for (var message = head; message.isPresent(); message = rest.next()) {
            archive.add(message.get());
        }
        archive.end();
        requireNoError(ask(inbox, new byte[0])); // answered when everything is stored
        return Outcome.RESTORED;
    }

    private JsonValue ask(String subject, byte[] request) {
        try {
            @Nullable Message answer = connection.request(subject, request, limit);
            if (answer == null) {
                throw new HistoryUnavailableException("the server does not answer");
            }
            return answer.getData().length == 0 ? JsonValue.EMPTY_MAP : JsonParser.parse(answer.getData());
        } catch (JsonParseException | IllegalStateException e) {
            throw new HistoryUnavailableException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("interrupted");
        }
    }

    private static void requireNoError(JsonValue answer) {
        @Nullable JsonValue error = JsonValueUtils.readValue(answer, "error");
        if (error != null) {
            throw new HistoryUnavailableException(JsonValueUtils.readString(error, "description", error.toString()));
        }
    }
}
