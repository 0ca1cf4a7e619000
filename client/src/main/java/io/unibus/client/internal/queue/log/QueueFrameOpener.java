package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameOpener;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.FrameSession;
import io.unibus.protocol.frame.KnownChain;
import io.unibus.protocol.frame.OpenedFrame;
import io.unibus.protocol.frame.OwnSignatures;
import io.unibus.protocol.frame.SealedFrame;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens the frames of a queue. Its verdicts depend on the chain alone, so a reader may begin anywhere. A method that cannot ask a
 * node for a link or a key throws {@link ClientException}. Thread-safe; closed by its queue.
 */
public final class QueueFrameOpener implements AutoCloseable {
    private static final int MAX_OPENERS = 1_024;

    private record Session(Epoch epoch, Endpoint sender, FrameSession session) {}

    private final RoomEpochs epochs;
    private final OwnSignatures own;
    private final QueueMembers members;

    /** The least recently used first. */
    @GuardedBy("this")
    private final Map<Session, FrameOpener> openers = new LinkedHashMap<>(16, 0.75f, true);

    public QueueFrameOpener(RoomEpochs epochs, OwnSignatures own) {
        this.own = own;
        this.epochs = epochs;
        this.members = new QueueMembers(epochs);
    }

    public QueueMembers members() {
        return members;
    }

    /** Returns the batch of a frame; empty if it has none, or is refused. */
    public Optional<QueueBatch> batchOf(byte[] frame, long arrivedAt) {
        return batchOf(frame, arrivedAt, refusal -> {});
    }

    Optional<QueueBatch> batchOf(byte[] frame, long arrivedAt, Consumer<FrameRefusedException> onRefused) {
        try {
            OpenedFrame opened = open(frame, arrivedAt);
            for (var message : opened.messages()) {
                if (message.type().equals(QueueBatch.TYPE)) {
                    return decode(message, opened.header());
                }
            }
            return Optional.empty();
        } catch (FrameRefusedException e) {
            onRefused.accept(e);
            return Optional.empty();
        }
    }

    private Optional<QueueBatch> decode(FrameMessage message, FrameHeader header) {
        try {
            return Optional.of(QueueBatch.decode(
                    message,
                    header.sender(),
                    header.head().number(),
                    header.time().toEpochMilli()));
        } catch (MalformedException e) {
            ClientLog.debug("skipping a batch of queue {0}: {1}", epochs.room(), e.getMessage());
            return Optional.empty();
        }
    }

    public OpenedFrame open(byte[] bytes, long arrivedAt) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(bytes);
        FrameHeader header = frame.header();
        KnownChain chain = epochs.chain();
        if (!members.learn(header.head().number(), arrivedAt)) {
            throw new FrameRefusedException(
                    FrameRefusal.HEAD_UNKNOWN, "The frame names a link that the room does not have.");
        }
        if (!FrameRules.namesKnownLink(header, chain)) {
            throw new FrameRefusedException(
                    FrameRefusal.HEAD_DIFFERS,
                    "The frame names another link than the known one. Compare with `unibus room verify`.");
        }
        FrameRules.requireHeadOfEpoch(header, chain);
        FrameRules.requireMember(header, chain);
        epochs.fetchKey(header.epoch());
        // To pass the frame without its key would give this reader another state than the others.
        return open(
                frame,
                epochs.keyOf(header.epoch())
                        .orElseThrow(() -> new UnreachableException(
                                "the key of queue " + epochs.room() + ", epoch " + header.epoch() + " is missing")));
    }

    private synchronized OpenedFrame open(SealedFrame frame, EpochFrameKey key) throws FrameRefusedException {
        FrameHeader header = frame.header();
        if (openers.size() > MAX_OPENERS) {
            Iterator<FrameOpener> oldest = openers.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
        return openers.computeIfAbsent(
                        new Session(header.epoch(), header.sender(), header.session()),
                        first -> key.opener(header.sender(), header.session()))
                .open(frame, own);
    }

    /** Wipes the keys of the sessions. */
    @Override
    public synchronized void close() {
        openers.values().forEach(FrameOpener::close);
        openers.clear();
    }
}
