package io.unibus.client;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameKeySource;
import io.unibus.protocol.frame.KnownChain;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The chain and the keys of an encrypted room in the form that frames need, updated from {@link RoomChains}. A key is
 * added before the link that begins its epoch, so that no thread ever sees an epoch without its key.
 *
 * <p>New frames are sealed by the latest link that was fetched. The chain by which frames are received can be behind it,
 * until the frames that arrived earlier have been handled. Thread-safe: reading never blocks, and one thread at a time
 * asks the node.
 */
final class RoomEpochs implements FrameKeySource, AutoCloseable {
    private final RoomChains chains;
    private final SignedChanges keySource;
    private final LongSupplier nanoTime;
    private final KnownChain chain;
    private final Map<Epoch, EpochFrameKey> keys = new ConcurrentHashMap<>();
    /** The state after the latest link that was fetched. */
    private volatile ChainState latest;

    /** The time from which on a quorum has confirmed that there are no links but the known ones. */
    private long confirmedAt;

    private RoomEpochs(RoomChains chains, SignedChanges keySource, LongSupplier nanoTime, KnownChain chain) {
        this.chains = chains;
        this.keySource = keySource;
        this.nanoTime = nanoTime;
        this.chain = chain;
        this.latest = chain.state();
        this.confirmedAt = nanoTime.getAsLong();
    }

    /**
     * Verifies a room's chain and opens its current key.
     *
     * @throws ClientException when the node does not answer, or the chain differs from what the owners signed
     */
    static RoomEpochs open(RoomId room, RoomChains chains, SignedChanges keySource, LongSupplier nanoTime) {
        VerifiedChain verified = keySource.confirmed(room);
        KnownChain known = KnownChain.startingAt(verified.state(), nanoTime.getAsLong());
        RoomEpochs epochs = new RoomEpochs(chains, keySource, nanoTime, known);
        Epoch current = verified.state().epoch();
        Epoch oldest = current.number() == 1 ? current : new Epoch(current.number() - 1);
        epochs.addEarlierLinks(verified.epochStart(oldest)
                .or(() -> verified.epochStart(current))
                .orElseThrow());
        epochs.keys.put(current, epochs.derive(verified, epochs.firstLinkOf(current)));
        return epochs;
    }

    RoomId room() {
        return chain.room();
    }

    KnownChain chain() {
        return chain;
    }

    @Override
    public Optional<EpochFrameKey> keyOf(Epoch epoch) {
        return Optional.ofNullable(keys.get(epoch));
    }

    /** Returns the state whose epoch and head new frames name. */
    ChainState sealingState() {
        return latest;
    }

    /** Returns the key for sealing, that of the epoch after a state of this chain. */
    EpochFrameKey sealingKey(ChainState state) {
        return keyOf(state.epoch())
                .orElseThrow(() -> new SealingException("the key of room " + room() + ", epoch " + state.epoch()
                        + " is not known here: ask an owner to rekey the room"));
    }

    /** Fetches and verifies the new links, and the key of the latest epoch, for sealing. Returns the last link's number. */
    synchronized long fetchLatest() {
        VerifiedChain verified = keySource.chain(room());
        ChainState last = verified.state();
        if (last.head().number() > latest.head().number()) {
            if (last.member(keySource.self()).isPresent() && !keys.containsKey(last.epoch())) {
                keys.put(
                        last.epoch(),
                        derive(verified, firstLinkOf(linksUpTo(last.head().number()), last.epoch())));
            }
            latest = last;
        }
        return latest.head().number();
    }

    /** Extends the chain by which frames are received up to a link that was fetched, and wipes outdated keys. */
    synchronized void advanceTo(long number) {
        if (number > chain.head().number()) {
            linksUpTo(number).forEach(this::append);
            long previous = chain.state().epoch().number() - 1;
            keys.keySet().removeIf(epoch -> epoch.number() < previous && wipe(epoch));
        }
    }

    private List<RoomLink> linksUpTo(long number) {
        return chains.storedLinks(room(), chain.head().number() + 1).stream()
                .filter(link -> link.number() <= number)
                .toList();
    }

    /** Adds the next link. One state at a time, since each has all members. */
    private void append(RoomLink link) {
        if (!(ChainRules.next(chain.state(), link) instanceof LinkOutcome.Accepted accepted)) {
            throw new RoomForgedException(room(), "link " + link.number() + " does not follow the previous one.");
        }
        chain.append(accepted.state(), nanoTime.getAsLong());
    }

    private boolean wipe(Epoch epoch) {
        Optional.ofNullable(keys.get(epoch)).ifPresent(EpochFrameKey::close);
        return true;
    }

    private RoomLink firstLinkOf(List<RoomLink> added, Epoch epoch) {
        return epoch.equals(chain.state().epoch())
                ? firstLinkOf(epoch)
                : added.stream()
                        .filter(link -> link.content().epoch().equals(epoch))
                        .findFirst()
                        .orElseThrow();
    }

    private RoomLink firstLinkOf(Epoch epoch) {
        return chain.epochLink(epoch)
                .orElseThrow(() -> new RoomForgedException(
                        room(), "epoch " + epoch + " began with a link that is not known here."));
    }

    /**
     * Fetches the link with a number if needed, and returns whether it is known. If it does not exist, this also holds
     * for the frames that arrived before, so that a member cannot cause a request with each frame.
     *
     * @param arrivedAt when the frame came that names it, of {@link System#nanoTime}
     */
    synchronized boolean fetchLink(long number, long arrivedAt) {
        if (number < chain.firstNumber()) {
            addEarlierLinks(number);
        } else if (number <= latest.head().number()) {
            advanceTo(number);
        } else if (confirmedAt - arrivedAt < 0) {
            advanceTo(fetchLatest());
            if (number > chain.head().number()) {
                long begun = nanoTime.getAsLong();
                chains.requireQuorum(room(), number);
                advanceTo(fetchLatest());
                confirmedAt = begun;
            }
        }
        return number >= chain.firstNumber() && number <= chain.head().number();
    }

    /** Adds earlier links, back to the one before an epoch, which shows which link began the epoch. */
    private void addEarlierLinks(VerifiedChain.EpochStart start) {
        addEarlierLinks(start.link().number() - 1);
    }

    private void addEarlierLinks(long number) {
        List<RoomLink> stored = chains.storedLinks(room(), Math.max(1, number));
        for (int i = stored.size() - 1; i >= 0; i--) {
            if (stored.get(i).number() < chain.firstNumber()) {
                chain.prepend(stored.get(i));
            }
        }
    }

    /** Fetches the key of an epoch if needed, and returns whether it is known. */
    synchronized boolean fetchKey(Epoch epoch) {
        if (keys.containsKey(epoch)) {
            return true; // another reader has fetched it meanwhile
        }
        if (epoch.compareTo(chain.state().epoch()) > 0) {
            return false;
        }
        Optional<VerifiedChain> verified = chains.known(room());
        if (verified.isEmpty() || verified.get().epochStart(epoch).isEmpty()) {
            return false;
        }
        addEarlierLinks(verified.get().epochStart(epoch).orElseThrow());
        Optional<EpochFrameKey> key = NotFoundAsEmpty.of(() -> derive(verified.get(), firstLinkOf(epoch)));
        key.ifPresent(found -> keys.put(epoch, found));
        return key.isPresent();
    }

    private EpochFrameKey derive(VerifiedChain verified, RoomLink epochLink) {
        RoomSecret secret = keySource.secret(verified, epochLink.content().epoch());
        byte[] bytes = secret.bytes();
        try {
            return EpochFrameKey.derive(epochLink, bytes);
        } catch (MalformedException e) {
            throw new RoomForgedException(
                    room(),
                    "its key of epoch " + epochLink.content().epoch() + " is not the one that an owner committed to.");
        } finally {
            Arrays.fill(bytes, (byte) 0);
            secret.wipe();
        }
    }

    /** Wipes the keys. */
    @Override
    public synchronized void close() {
        keys.values().forEach(EpochFrameKey::close);
        keys.clear();
    }

    @Override
    public String toString() {
        return "RoomEpochs[" + chain + "]";
    }
}
