package io.unibus.client.internal.queue.log;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.queue.ledger.LedgerSnapshot;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Seals and stores checkpoints, and makes ledgers from them. Each method waits for a node. Thread-safe. */
public final class QueueCheckpoints {
    /**
     * A checkpoint that was downloaded.
     *
     * @param author empty unless one member has signed all its parts
     * @param ledger empty unless it holds a state of its position
     * @param isLost whether the node has lost a part of it, for which no member is to blame
     */
    record Download(Optional<Endpoint> author, Optional<QueueLedger> ledger, boolean isLost) {
        static final Download UNREADABLE = new Download(Optional.empty(), Optional.empty(), false);
        static final Download LOST = new Download(Optional.empty(), Optional.empty(), true);
    }

    private final QueueHost host;
    private final QueueFrameOpener frames;
    private final AtomicInteger downloads = new AtomicInteger();
    private volatile boolean hasFailed;

    public QueueCheckpoints(QueueHost host, QueueFrameOpener frames) {
        this.host = host;
        this.frames = frames;
    }

    public QueueLedger emptyLedger() {
        return QueueLedger.empty(frames.members().firstLimits(), frames.members());
    }

    void store(LedgerSnapshot snapshot) {
        if (!host.maySeal()) {
            throw new UnreachableException("the key of the queue is being checked");
        }
        ChainState chain = host.epochs().sealingState();
        EncryptedRoomCodec.FrameSigner signer = host.signer();
        byte[] sealed;
        try (FrameSealer sealer =
                host.epochs().sealingKey(chain).newSealer(signer.endpoint(), signer.signatures(), signer.random())) {
            sealed = CheckpointCodec.seal(
                    snapshot.state(), sealer, host.runtime().instant(), chain);
        }
        host.storage().store(snapshot.manifest(), sealed);
    }

    /** Returns empty if the node has dropped the checkpoint. */
    Optional<Download> download(StoredCheckpoint checkpoint) {
        Optional<Download> found = Optional.empty();
        downloads.incrementAndGet();
        try {
            found = host.storage().read(checkpoint).map(bytes -> open(bytes, checkpoint.position()));
            return found;
        } catch (ProblemException e) {
            if (!e.hasCode(QueueStorage.DAMAGED)) {
                throw e;
            }
            return Optional.of(Download.LOST);
        } finally {
            hasFailed = found.isEmpty();
            downloads.decrementAndGet();
        }
    }

    /** Returns the ledger of the newest checkpoint of a damaged queue that opens, or the empty one. */
    public QueueLedger newestRemaining() {
        List<StoredCheckpoint> remaining = new ArrayList<>(host.storage().remainingCheckpoints());
        Collections.reverse(remaining);
        return firstThatOpens(remaining).orElseGet(this::emptyLedger);
    }

    /** @throws UnreachableException when the node has dropped one of them, so that the list is stale */
    public Optional<QueueLedger> firstThatOpens(List<StoredCheckpoint> listed) {
        for (StoredCheckpoint checkpoint : listed) {
            Optional<QueueLedger> ledger = downloadListed(checkpoint).ledger();
            if (ledger.isPresent()) {
                return ledger;
            }
        }
        return Optional.empty();
    }

    /** @throws UnreachableException when the node has dropped the checkpoint, so that the list is stale */
    Download downloadListed(StoredCheckpoint checkpoint) {
        return download(checkpoint)
                .orElseThrow(() -> new UnreachableException("the node has replaced a checkpoint of the queue"));
    }

    /** Returns whether a checkpoint is on its way, and the one before it has arrived. */
    boolean isDownloading() {
        return downloads.get() > 0 && !hasFailed;
    }

    /** Opens the parts. A state that the node has cut short does not decode. */
    private Download open(byte[] sealed, long position) {
        long now = host.runtime().nanoTime();
        try {
            CheckpointCodec.SignedState signed = CheckpointCodec.open(sealed, part -> frames.open(part, now));
            Endpoint author = signed.header().sender();
            long link = Math.max(
                    QueueLedger.linkOf(signed.state()), signed.header().head().number());
            boolean isKnown = frames.members().learn(link, now); // first, since the state has the limits of its link
            QueueLedger ledger = QueueLedger.decode(frames.members().firstLimits(), frames.members(), signed.state());
            if (ledger.state().position() != position) {
                return Download.UNREADABLE;
            }
            boolean isWorker = isKnown
                    && frames.members().roleOf(author, link).isPresent()
                    && frames.members().rightsOf(author, link).mayServeAny();
            return new Download(Optional.of(author), isWorker ? Optional.of(ledger) : Optional.empty(), false);
        } catch (FrameRefusedException | MalformedException e) {
            return Download.UNREADABLE;
        }
    }
}
