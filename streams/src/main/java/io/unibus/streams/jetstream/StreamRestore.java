package io.unibus.streams.jetstream;

import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import io.unibus.protocol.BusSubjects;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Creates a stream with JetStream's restore, the only request that lets a client set the sequences and times of
 * messages. The stream takes no other messages until the restore has ended. Use it once.
 */
public final class StreamRestore {

    private final Connection connection;
    private final StreamConfiguration stream;
    private final Duration limit;

    /** @param limit for each answer */
    public StreamRestore(Connection connection, StreamConfiguration stream, Duration limit) {
        this.connection = connection;
        this.stream = stream;
        this.limit = limit;
    }

    /**
     * Sends a history, one chunk at a time.
     *
     * @param head its first message, if it has any
     * @param rest the others; read only if the outcome is {@link Creation#RESTORED}
     * @throws StreamUnavailableException when the server refuses or does not answer; a part of the stream may exist then
     */
    public Creation run(SnapshotHistory history, Optional<SnapshotMessage> head, HistorySource.Messages rest) {
        String state = "{\"first_seq\":" + head.map(SnapshotMessage::position).orElse(history.last() + 1)
                + ",\"last_seq\":" + history.last() + "}";
        String request = "{\"config\":" + stream.toJson() + ",\"state\":" + state + "}";
        ApiAnswer begun = ask(ApiSubjects.RESTORE + stream.getName(), request.getBytes(StandardCharsets.UTF_8));
        if (begun.code() == AnswerCode.NAME_IN_USE || begun.code() == AnswerCode.RESTORED_NAME_IN_USE) {
            return Creation.EXISTS;
        }
        if (begun.code() == AnswerCode.TOO_FEW_SERVERS) {
            return Creation.TOO_FEW_SERVERS;
        }
        requireNoError(begun);
        String inbox = begun.json().text("deliver_subject");
        RestoreArchive archive =
                new RestoreArchive(BusSubjects.written(history.room()), chunk -> requireNoError(ask(inbox, chunk)));
        archive.begin(state);
        for (var message = head; message.isPresent(); message = rest.next()) {
            archive.add(message.get());
        }
        archive.end();
        requireNoError(ask(inbox, new byte[0])); // answered when everything is stored
        return Creation.RESTORED;
    }

    private ApiAnswer ask(String subject, byte[] request) {
        try {
            return ApiAnswer.request(connection, subject, request, limit)
                    .orElseThrow(() -> new StreamUnavailableException("the server does not answer"));
        } catch (IllegalStateException e) {
            throw new StreamUnavailableException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw StreamRetry.interrupted();
        }
    }

    private static void requireNoError(ApiAnswer answer) {
        if (!answer.isSuccess()) {
            throw new StreamUnavailableException(answer.problem());
        }
    }
}
