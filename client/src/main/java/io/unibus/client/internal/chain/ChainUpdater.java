package io.unibus.client.internal.chain;

import io.unibus.client.ClientException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Keeps the chain and the key of a room up to date for all its lanes, and knows when they are in doubt: after a new link to
 * the bus, on which a hint may have been missed, and after word of a new epoch. Nothing is sealed then until a fetch that
 * began later has ended. A room without encryption is never in doubt. Thread-safe.
 */
public final class ChainUpdater {
    private final Optional<RoomEpochs> epochs;
    private final BooleanSupplier isRekeying;
    private final LongConsumer onFetched;
    private final SerialTask fetching;

    /** The number of times that the key came into doubt, and the number up to which fetches have removed it. */
    private long doubts;

    private long resolved;
    private boolean wasConfirmed;
    private CompletableFuture<Long> nextFetch = new CompletableFuture<>();

    /**
     * @param isRekeying returns whether this client is about to replace the key
     * @param onFetched receives the number of the last link after each fetch
     * @param onFailure receives a failure that must end the room
     */
    public ChainUpdater(
            Optional<RoomEpochs> epochs,
            ClientRuntime runtime,
            BooleanSupplier isRekeying,
            LongConsumer onFetched,
            Consumer<Throwable> onFailure) {
        this.epochs = epochs;
        this.isRekeying = isRekeying;
        this.onFetched = onFetched;
        this.fetching = new SerialTask(runtime, ClientRuntime.Work.REQUESTS, this::fetchInBackground, onFailure);
        epochs.ifPresent(known -> known.onNewRights(fetching::request));
    }

    /** Puts the key in doubt. It is fetched when something is to be sealed. */
    public synchronized void doubt() {
        doubts += epochs.isPresent() ? 1 : 0;
    }

    /** Returns whether frames may be sealed. If not, has the chain fetched. */
    public boolean isCurrent() {
        if (isRekeying.getAsBoolean()) { // first: a rekey puts the key in doubt before it ends
            return false;
        }
        synchronized (this) {
            if (resolved == doubts) {
                return true;
            }
        }
        fetching.request();
        return false;
    }

    /** Fetches the chain in the background. The result is the number of the last link, or 0 if the next attempt fails. */
    public CompletableFuture<Long> refresh() {
        CompletableFuture<Long> result;
        synchronized (this) {
            result = nextFetch;
        }
        fetching.request();
        return result;
    }

    /**
     * Fetches the chain as a quorum knows it, on this thread, and returns the number of its last link.
     *
     * @throws ClientException when no node answers, or the chain differs from what the owners signed
     */
    public long confirm() {
        return confirm(0);
    }

    /** Confirms a chain that was compared during the login, and whose length a node has repeated on the first link. */
    public long confirmOnFirstLink() {
        return confirm(1);
    }

    private long confirm(int doubtsWithoutRestore) {
        long before;
        boolean mayHaveGoneBack;
        synchronized (this) {
            before = doubts;
            // The chain was compared when the room was opened. A restore since then has ended the link, which raises a
            // doubt.
            mayHaveGoneBack = wasConfirmed || doubts > doubtsWithoutRestore;
            wasConfirmed = true;
        }
        long last = epochs.map(open -> open.fetchConfirmed(mayHaveGoneBack)).orElse(0L);
        synchronized (this) {
            resolved = Math.max(resolved, before);
        }
        onFetched.accept(last);
        return last;
    }

    private void fetchInBackground() {
        CompletableFuture<Long> result;
        boolean isInDoubt;
        synchronized (this) {
            result = nextFetch;
            nextFetch = new CompletableFuture<>();
            isInDoubt = resolved != doubts;
        }
        try {
            epochs.filter(open -> !open.isClosed()).ifPresent(open -> result.complete(fetch(open, isInDoubt)));
        } finally {
            result.complete(0L);
        }
    }

    private long fetch(RoomEpochs open, boolean isInDoubt) {
        try {
            if (isInDoubt) {
                return confirm();
            }
            long last = open.fetchLatest();
            onFetched.accept(last);
            return last;
        } catch (ClientException e) {
            if (e instanceof StateDirectoryException
                    || !ClientFailures.isOfCircumstances(e)) { // or it would keep an old key
                throw e;
            }
            if (isInDoubt) {
                throw new UnreachableException("cannot check room " + open.room() + " yet: " + e.getMessage(), e);
            }
            ClientFailures.logUnchecked(open.room(), e);
            return 0;
        }
    }
}
