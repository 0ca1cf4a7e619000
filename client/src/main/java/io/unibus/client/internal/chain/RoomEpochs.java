package io.unibus.client.internal.chain;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.SealingException;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameKeySource;
import io.unibus.protocol.frame.KnownChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The chain and the keys of an encrypted room in the form that frames need, updated from {@link RoomChains}. All lanes of the
 * room share them. A key is added before the link that begins its epoch is used for sealing.
 *
 * <p>New frames are sealed by the latest link that was fetched. The chain by which frames are received can be behind it,
 * until the frames that arrived earlier have been handled. Thread-safe; nodes and disks are asked without its lock.
 */
public final class RoomEpochs implements FrameKeySource, AutoCloseable {
    /**
     * The number of keys at which a room with history forgets those of the past, which its readers can fetch again. A
     * queue forgets none, since it reaches an old key only through all later ones.
     */
    private static final int MAX_KEYS = 64;

    private final Endpoint self;
    private final RoomChains chains;
    private final EpochKeySource keySource;
    private final LongSupplier nanoTime;
    private final KnownChain chain;
    private final Map<Epoch, EpochFrameKey> keys = new ConcurrentHashMap<>();

    /** The state after the latest link that was fetched. */
    private ChainState latest;

    /** The time from which on a quorum has confirmed that there are no links but the known ones. */
    private long confirmedAt;

    /** The former members who can open the key of {@link #latest} because their removal was lost in a rollback. */
    private Set<Endpoint> lostRemovals = Set.of();

    /** The link before which nothing may be sealed, because of lost removals. */
    private long firstSafeLink;

    private boolean closed;

    /** False while the chain is only the stored one: it has not been compared with the node's members, and no key was fetched. */
    private volatile boolean isFetched;

    private volatile Runnable onNewRights = () -> {};

    private RoomEpochs(
            Endpoint self, RoomChains chains, EpochKeySource keySource, LongSupplier nanoTime, ChainState state) {
        this.self = self;
        this.chains = chains;
        this.keySource = keySource;
        this.nanoTime = nanoTime;
        this.chain = KnownChain.startingAt(state, nanoTime.getAsLong());
        this.latest = state;
        this.confirmedAt = nanoTime.getAsLong();
    }

    /**
     * Opens the current key of a room.
     *
     * @throws ClientException when the node does not answer, or the key differs from what the owners signed
     */
    public static RoomEpochs open(
            Endpoint self, PinnedChain verified, RoomChains chains, EpochKeySource keySource, LongSupplier nanoTime) {
        RoomEpochs epochs = stored(self, verified, chains, keySource, nanoTime);
        epochs.addKey(verified, verified.state().epoch());
        epochs.isFetched = true;
        return epochs;
    }

    /** Returns the epochs of a stored chain without a request. The first fetch compares the members, and opens the key. */
    public static RoomEpochs stored(
            Endpoint self, PinnedChain stored, RoomChains chains, EpochKeySource keySource, LongSupplier nanoTime) {
        RoomEpochs epochs = new RoomEpochs(self, chains, keySource, nanoTime, stored.state());
        epochs.advanceLatest(stored.state(), chains.lostRemovals(stored).members());
        return epochs;
    }

    /** Returns whether this client has checked the chain with a node, and fetched its key. */
    public boolean isFetched() {
        return isFetched;
    }

    /** Sets the action for rights that were learned from a frame, and of which no later hint would tell. It must not block. */
    void onNewRights(Runnable action) {
        onNewRights = action;
    }

    public RoomId room() {
        return chain.room();
    }

    /** Returns the verified links from a number on. */
    public List<RoomLink> storedLinks(long from) {
        return chains.storedLinks(room(), from);
    }

    public KnownChain chain() {
        return chain;
    }

    @Override
    public Optional<EpochFrameKey> keyOf(Epoch epoch) {
        return Optional.ofNullable(keys.get(epoch));
    }

    /** Returns the state whose epoch and head new frames name. */
    public synchronized ChainState sealingState() {
        return latest;
    }

    public OwnRights ownRights() {
        return new OwnRights(sealingState(), self);
    }

    /** Returns whether nothing may be sealed until an owner has repeated removals that a rollback has lost. */
    synchronized boolean hasLostRemovals() {
        return !lostRemovals.isEmpty();
    }

    private synchronized void requireNoLostRemovals(ChainState state) {
        if (hasLostRemovals() || state.head().number() < firstSafeLink) {
            throw new SealingException("nothing is sent in room " + room() + ", since members whose removal was lost in"
                    + " a rollback could read it: " + lostRemovals + ". Ask an owner to remove them again and rekey, or"
                    + " let them read with `unibus room accept-rollback --keep-members " + room() + "`");
        }
    }

    /**
     * Returns the key for sealing, that of the epoch after a state of this chain.
     *
     * @throws SealingException when it is not known, or somebody has it whom this client saw removed before a rollback
     */
    public EpochFrameKey sealingKey(ChainState state) {
        requireNoLostRemovals(state);
        return keyOf(state.epoch())
                .orElseThrow(() -> new SealingException("the key of room " + room() + ", epoch " + state.epoch()
                        + " is not known here: ask an owner to rekey the room"));
    }

    /** Fetches and verifies the new links, and the key of the latest epoch, for sealing. Returns the last link's number. */
    long fetchLatest() {
        Optional<PinnedChain> found =
                isFetched ? chains.refresh(room()) : chains.confirm(room()).map(ConfirmedChain::chain);
        PinnedChain verified = found.orElseThrow(() -> RoomChains.notAdopted(room()));
        ChainState last = verified.state();
        if (last.member(self).isPresent() && !keys.containsKey(last.epoch())) {
            addKey(verified, last.epoch());
        }
        long number = advanceLatest(
                last, hasLostRemovals() ? chains.lostRemovals(verified).members() : Set.of());
        isFetched = true;
        return number;
    }

    /** Seals by a state from now on, unless a later one is known. Returns the number of the latest link. */
    private synchronized long advanceLatest(ChainState state, Set<Endpoint> lost) {
        if (state.head().number() >= latest.head().number()) {
            firstSafeLink = hasLostRemovals() ? state.head().number() : firstSafeLink;
            latest = state;
            lostRemovals = lost;
        }
        return latest.head().number();
    }

    /**
     * Fetches like {@link #fetchLatest}, from a node that has first made sure with a quorum that it knows every link.
     *
     * @param mayHaveGoneBack whether to compare the last known link with the node's even if no later one exists
     */
    long fetchConfirmed(boolean mayHaveGoneBack) {
        long begun = nanoTime.getAsLong();
        long known = chains.known(room())
                .map(PinnedChain::head)
                .orElseGet(chain::head)
                .number();
        boolean hasNews = chains.existsForQuorum(room(), known + 1)
                || known != sealingState().head().number();
        long last = hasNews || mayHaveGoneBack || hasLostRemovals() ? fetchLatest() : known;
        synchronized (this) {
            confirmedAt = begun - confirmedAt > 0 ? begun : confirmedAt;
        }
        return last;
    }

    /** Extends the chain by which frames are received up to a link that was fetched. */
    public void advanceTo(long number) {
        long known = chain.head().number();
        if (number > known) {
            append(chains.storedLinks(room(), known + 1), number);
        }
    }

    /** Adds links up to a number, one state at a time, since each has all members. */
    private synchronized void append(List<RoomLink> links, long number) {
        for (RoomLink link : links) {
            if (link.number() > chain.head().number() && link.number() <= number) {
                if (!(ChainRules.next(chain.state(), link) instanceof LinkOutcome.Accepted accepted)) {
                    throw new RoomForgedException(
                            room(), "link " + link.number() + " does not follow the previous one.");
                }
                chain.append(accepted.state(), nanoTime.getAsLong());
            }
        }
        if (latest.policy().history().isEmpty()) { // no frame of these epochs is accepted any more
            forgetPastKeys().forEach(EpochFrameKey::close);
        }
    }

    /** Removes and returns the keys of the epochs before the previous one. */
    private List<EpochFrameKey> forgetPastKeys() {
        long previous = chain.state().epoch().number() - 1;
        List<EpochFrameKey> forgotten = new ArrayList<>();
        keys.entrySet().removeIf(entry -> entry.getKey().number() < previous && forgotten.add(entry.getValue()));
        return forgotten;
    }

    /**
     * Fetches the link with a number if needed, and returns whether it is known. If it does not exist, this also holds
     * for the frames that arrived before, so that a member cannot cause a request with each frame.
     *
     * @param arrivedAt when the frame came that names it, by the monotonic clock
     */
    public boolean fetchLink(long number, long arrivedAt) {
        boolean isConfirmed = isConfirmedSince(arrivedAt); // first: another thread may be fetching this very link
        if (number < chain.firstNumber()) {
            // The jobs of a queue are read in any order, and each step back would read the stored chain again.
            prepend(chains.storedLinks(room(), sealingState().policy().isQueue() ? 1 : Math.max(1, number)));
        } else if (number <= sealingState().head().number()) {
            advanceTo(number);
        } else if (!isConfirmed) {
            fetchUpTo(number);
        }
        return number >= chain.firstNumber() && number <= chain.head().number();
    }

    private void fetchUpTo(long number) {
        Optional<RightsTable> before = sealingState().rights();
        try {
            long last = fetchLatest();
            advanceTo(Math.min(number, number > last ? fetchConfirmed(/* mayHaveGoneBack= */ true) : last));
        } finally {
            if (!before.equals(sealingState().rights())) {
                onNewRights.run();
            }
        }
    }

    private synchronized boolean isConfirmedSince(long time) {
        return confirmedAt - time > 0;
    }

    private synchronized void prepend(List<RoomLink> earlier) {
        for (int i = earlier.size() - 1; i >= 0; i--) {
            if (earlier.get(i).number() < chain.firstNumber()) {
                chain.prepend(earlier.get(i));
            }
        }
    }

    /**
     * Fetches the key of an epoch if needed, and returns whether it is known. A member of a queue gets the key of every
     * epoch of the chain or an exception, so that no reader skips a frame that others apply.
     */
    public boolean fetchKey(Epoch epoch) {
        if (keys.containsKey(epoch)) {
            return true; // another reader has fetched it meanwhile
        }
        Optional<PinnedChain> verified =
                chains.known(room()).filter(known -> known.epochStart(epoch).isPresent());
        if (verified.isEmpty()) {
            return false;
        }
        if (!verified.get().state().policy().isQueue()) {
            return addOwnKey(verified.get(), epoch);
        }
        addQueueKeys(verified.get(), epoch);
        if (!keys.containsKey(epoch) && !addOwnKey(verified.get(), epoch)) {
            throw new RoomForgedException(
                    room(),
                    "its key of epoch " + epoch
                            + " cannot be opened, because an owner has signed a wrong previous key.");
        }
        return true;
    }

    /** Adds the missing keys of a queue, also those before the wanted one, so that the chain is walked only once. */
    private void addQueueKeys(PinnedChain verified, Epoch wanted) {
        Epoch first = Epoch.FIRST;
        while (!first.equals(wanted) && keys.containsKey(first)) {
            first = first.next();
        }
        long from = verified.epochStart(first).orElseThrow().link().number();
        List<RoomLink> epochLinks = chains.storedLinks(room(), from).stream()
                .filter(verified::beginsEpoch)
                .toList();
        if (epochLinks.isEmpty()) {
            throw unknownStart(first);
        }
        keep(keySource.frameKeys(verified, epochLinks));
    }

    /** Adds the key that was sealed for this identity, and returns whether there is one. */
    private boolean addOwnKey(PinnedChain verified, Epoch epoch) {
        try {
            addKey(verified, epoch);
            return true;
        } catch (ProblemException e) {
            if (e.hasCode("key-not-found")) {
                return false;
            }
            throw e;
        }
    }

    private void addKey(PinnedChain verified, Epoch epoch) {
        RoomLink epochLink = verified.epochStart(epoch)
                .flatMap(start -> chains.storedLinks(room(), start.link().number()).stream()
                        .findFirst())
                .orElseThrow(() -> unknownStart(epoch));
        keep(keySource.frameKeys(verified, List.of(epochLink)));
    }

    private RoomForgedException unknownStart(Epoch epoch) {
        return new RoomForgedException(room(), "epoch " + epoch + " began with a link that is not known here.");
    }

    private synchronized void keep(List<EpochFrameKey> opened) {
        if (keys.size() >= MAX_KEYS && !latest.policy().isQueue()) {
            forgetPastKeys(); // not wiped, since a reader may be using one
        }
        for (EpochFrameKey key : opened) {
            if (closed || keys.putIfAbsent(key.epoch(), key) != null) {
                key.close();
            }
        }
        if (closed) {
            throw new ClientClosedException("room " + room() + " was closed");
        }
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    /** Wipes the keys. */
    @Override
    public synchronized void close() {
        closed = true;
        keys.values().forEach(EpochFrameKey::close);
        keys.clear();
    }

    @Override
    public String toString() {
        return "RoomEpochs[" + chain + "]";
    }
}
