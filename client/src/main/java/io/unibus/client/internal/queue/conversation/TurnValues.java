package io.unibus.client.internal.queue.conversation;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.RoomValues;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads, writes and deletes the values of turns. It ignores values of any other media type, whatever their names. Thread-safe. */
final class TurnValues {
    static final MessageType TYPE = new MessageType("unibus/turn");

    /** The values that are held in memory at once, where their number has no other limit. */
    static final int BATCH = 128;

    static final int MAX_RECORD_BYTES = 12 << 20;

    /** Leaves space in a head for the digests of all pieces. */
    private static final int PIECE_BYTES = 48 << 10;

    private final QueueLog log;
    private final RoomValues values;

    TurnValues(QueueLog log, RoomValues values) {
        this.log = log;
        this.values = values;
    }

    /** Reads the ledger without asking a node for its end. It has this client's writes, and all that preceded its jobs. */
    <T> T inLedger(Function<LedgerState, T> query) {
        synchronized (log.live()) {
            if (log.live().isCurrent()) {
                return query.apply(log.live().state());
            }
        }
        return log.atEnd(query);
    }

    /** Fetches values together, and returns the contents that the node shows by their names. */
    Map<String, QueueContent> fetch(List<LedgerValue> wanted) {
        List<CompletableFuture<Optional<FrameCache.SignedRecord>>> reads;
        synchronized (log.live()) {
            reads = wanted.stream()
                    .map(value -> log.records().read(value.record()))
                    .toList();
        }
        try {
            Map<String, QueueContent> contents = new HashMap<>();
            for (int i = 0; i < wanted.size(); i++) {
                LedgerValue value = wanted.get(i);
                BoundedWaits.awaitRead(log.host().runtime(), reads.get(i), "a conversation", log.records()::isReading)
                        .flatMap(signed -> QueueLog.contentOf(value, signed))
                        .ifPresent(content -> contents.put(value.name(), content));
            }
            return contents;
        } finally {
            reads.forEach(read -> read.cancel(false));
        }
    }

    /** Returns the turns in the given order, without those that were deleted. */
    List<LoadedTurn> load(List<StoredTurn> turns) {
        Map<String, QueueContent> contents = fetch(StoredTurn.valuesOf(turns));
        try {
            return turns.stream()
                    .flatMap(turn -> assemble(turn, contents).stream())
                    .toList();
        } catch (MalformedException e) {
            throw unreadable("one of its values is malformed (" + e.getMessage() + ")");
        }
    }

    Optional<LoadedTurn> load(StoredTurn turn) {
        return load(List.of(turn)).stream().findFirst();
    }

    private static Optional<LoadedTurn> assemble(StoredTurn turn, Map<String, QueueContent> contents) {
        return turn.head()
                .map(value -> required(value.name(), contents))
                .filter(content -> content.type().equals(TYPE))
                .map(content -> TurnHead.parse(content.bytes()))
                .filter(head -> !head.isTombstone())
                .map(head -> {
                    if ((long) head.pieces().size() * PIECE_BYTES > MAX_RECORD_BYTES) {
                        throw unreadable("one of its turns is too large");
                    }
                    BinaryOutput whole = new BinaryOutput();
                    head.pieces()
                            .forEach(piece -> whole.raw(required(turn.name().ofPiece(piece), contents)
                                    .bytes()));
                    return new LoadedTurn(
                            turn, head, TurnRecord.parse(whole.raw(head.tail()).toBytes()));
                });
    }

    private static QueueContent required(String name, Map<String, QueueContent> contents) {
        return Optional.ofNullable(contents.get(name))
                .orElseThrow(() -> unreadable("the value " + name + " is missing"));
    }

    private static CallException unreadable(String why) {
        return new CallException(
                "content-missing",
                "the conversation cannot be read, since " + why
                        + ": check the node and try again, or delete the conversation");
    }

    /**
     * Writes the pieces that a turn lacks, and then its head. Returns false if another writer has changed that since it was read.
     *
     * @param record the bytes of its new content
     */
    boolean store(LoadedTurn turn, byte[] record) {
        TurnName name = turn.stored().name();
        List<BinaryId> pieces = new ArrayList<>();
        int tailStart = record.length - record.length % PIECE_BYTES;
        for (int start = 0; start < tailStart; start += PIECE_BYTES) {
            byte[] piece = Arrays.copyOfRange(record, start, start + PIECE_BYTES);
            BinaryId digest = BinaryId.digestOf(piece);
            if (!turn.head().pieces().contains(digest)) {
                values.put(name.ofPiece(digest), TYPE, piece, OptionalLong.empty());
            }
            pieces.add(digest);
        }
        TurnHead head = new TurnHead(
                turn.head().group(),
                turn.head().service(),
                pieces,
                Arrays.copyOfRange(record, tailStart, record.length));
        long version = turn.stored().head().map(LedgerValue::version).orElse(RoomValues.ABSENT);
        try {
            values.put(name.text(), TYPE, head.toBytes(), OptionalLong.of(version));
        } catch (ProblemException e) {
            if (e.hasCode("value-changed")) {
                return false;
            }
            throw e;
        }
        Set<String> needed = pieces.stream().map(name::ofPiece).collect(Collectors.toSet());
        sweep(turn.stored().pieces().stream()
                .filter(piece -> !needed.contains(piece.name()))
                .toList());
        return true;
    }

    void putTombstone(TurnName name) {
        values.put(name.text(), TYPE, TurnHead.TOMBSTONE.toBytes(), OptionalLong.empty());
    }

    /** Deletes those values that are known to be of turns, unless they have changed. */
    void sweep(List<LedgerValue> old) {
        delete(old, /* evenIfLost= */ false);
    }

    /** Deletes values in their order, unless they have changed or have another type. Returns whether it has tried any. */
    boolean delete(List<LedgerValue> old, boolean evenIfLost) {
        boolean hasTried = false;
        for (int start = 0; start < old.size(); start += BATCH) {
            List<LedgerValue> batch = old.subList(start, Math.min(old.size(), start + BATCH));
            Map<String, QueueContent> contents = fetch(batch);
            PendingWrite write = new PendingWrite();
            for (LedgerValue value : batch) {
                QueueContent content = contents.get(value.name());
                if (content == null ? evenIfLost : content.type().equals(TYPE)) {
                    write.offer(
                            new QueueRecord.Value(value.name(), Optional.of(value.version()), Optional.empty()),
                            QueueBatch.MAX_RECORD_BYTES);
                }
            }
            if (write.size() > 0) {
                hasTried = true;
                if (log.writer().writeAndAwait(write).get(0).verdict().kind() == RecordVerdict.Kind.FORBIDDEN) {
                    throw log.host().epochs().ownRights().missing("send");
                }
            }
        }
        return hasTried;
    }
}
