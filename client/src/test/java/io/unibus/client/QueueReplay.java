package io.unibus.client;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameOpener;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the whole log of a simulated queue with its owner's keys, also the part that was trimmed. */
public final class QueueReplay implements MemberRoles {
    /** Sees each batch that counts, just after the ledger has applied it. */
    public interface Observer {
        void counted(StoredFrame frame, QueueBatch batch, QueueLedger.FrameEffect effect);
    }

    private final SimulatedRoom room;
    private final Identity owner;
    private final Map<Epoch, EpochFrameKey> keys = new HashMap<>();

    public QueueReplay(SimulatedRoom room, Identity owner) {
        this.room = room;
        this.owner = owner;
    }

    public EpochFrameKey keyOf(Epoch wanted) {
        return keys.computeIfAbsent(wanted, epoch -> {
            RoomLink begin = room.control().links().stream()
                    .filter(link -> link.content().epoch().equals(epoch))
                    .findFirst()
                    .orElseThrow();
            SealedKey sealed = room.control().key(epoch, owner.endpoint()).orElseThrow();
            return EpochFrameKey.derive(
                    begin, RoomSecret.open(sealed, room.id(), epoch, owner).bytes());
        });
    }

    public QueueLedger emptyLedger() {
        return QueueLedger.empty(room.policy().history().orElseThrow(), this);
    }

    @Override
    public boolean hasFlows(long link) {
        return tableOf(link).isPresent();
    }

    @Override
    public MemberRights rightsOf(Endpoint endpoint, long link) {
        return link > 1 && roleOf(endpoint, link).isEmpty()
                ? rightsOf(endpoint, link - 1)
                : tableOf(link).orElse(RightsTable.UNLIMITED).of(endpoint);
    }

    @Override
    public boolean hasSecondRules(long link) {
        return room.control().link((int) link).content().hasSecondRules();
    }

    @Override
    public Optional<HistoryPolicy> resizedLimits(long link) {
        return Optional.of(room.control().link((int) link).content())
                .filter(LinkContent::isResized)
                .flatMap(content -> content.policy().history());
    }

    private Optional<RightsTable> tableOf(long link) {
        return room.control().links().get((int) link - 1).content().rights();
    }

    @Override
    public Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
        return room.control().links().stream()
                .limit(link)
                .flatMap(one -> one.content().actions().stream())
                .filter(action -> action.endpoint().equals(endpoint))
                .reduce((earlier, later) -> later)
                .flatMap(action ->
                        action instanceof LinkAction.Add added ? Optional.of(added.role()) : Optional.empty());
    }

    public LedgerState run(Observer observer) {
        QueueLedger ledger = emptyLedger();
        for (SimulatedHistory.Entry entry : room.history().entries()) {
            QueueBatch batch = batchOf(entry);
            QueueLedger.FrameEffect effect = ledger.apply(entry.frame().bytes(), Optional.of(batch));
            if (effect.admission() == QueueLedger.Admission.COUNTED) {
                observer.counted(entry.frame(), batch, effect);
            }
        }
        return ledger.state();
    }

    public QueueBatch batchOf(SimulatedHistory.Entry entry) {
        FrameHeader header = entry.header().orElseThrow();
        try (FrameOpener opener = keyOf(header.epoch()).opener(header.sender(), header.session())) {
            FrameMessage message = opener.open(SealedFrame.parse(entry.frame().bytes()))
                    .messages()
                    .get(0);
            return QueueBatch.decode(
                    message,
                    header.sender(),
                    header.head().number(),
                    header.time().toEpochMilli());
        } catch (FrameRefusedException e) {
            throw new IllegalStateException(entry + " does not open", e);
        }
    }
}
