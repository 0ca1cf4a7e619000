package io.unibus.store.kv;

import java.util.concurrent.CompletableFuture;

/**
 * The progress of a follower: the revision up to which it has applied a bucket. A read barrier waits for it.
 * Thread-safe.
 */
interface AppliedPosition {
    /**
     * Completes with the present version of the view as soon as no repair is under way. Fails when the follower is
     * closed, and with {@link io.unibus.store.errors.StoreUnusableException} when the bucket was replaced. Fails with
     * {@link DamagedBucketException} when damage stops an attempt to repair the view; a later one may succeed.
     */
    CompletableFuture<ViewVersion> awaitConsistent();

    /** Returns whether the view has neither been repaired since that version, nor needs a repair. */
    boolean isValid(ViewVersion version);

    /** Returns the last revision that the view has applied. */
    long applied();

    /** Returns whether entries have arrived in this process that the view has not been given yet. */
    boolean hasBacklog();

    /** Completes when the view has applied a revision; fails when the bucket is rebuilt or the follower is closed. */
    CompletableFuture<Void> awaitApplied(long revision);

    /** Fetches the missing entries up to an acknowledged revision that was not republished to this process. */
    void fetch(long revision);

    /** Discards the view and reads the bucket from its beginning, since its revisions went back or a replica is damaged. */
    void rebuild();

    /**
     * The version of a view at which a read barrier begins.
     *
     * @param generation changes with every repair
     * @param applied the last applied revision; an acknowledgement with a lower one comes from another stream
     */
    record ViewVersion(long generation, long applied) {}

    /** The position of a bucket without a follower, for which an acknowledged write alone completes a read barrier. */
    AppliedPosition NONE = new AppliedPosition() {
        private final ViewVersion version = new ViewVersion(0, 0);

        @Override
        public CompletableFuture<ViewVersion> awaitConsistent() {
            return CompletableFuture.completedFuture(version);
        }

        @Override
        public boolean isValid(ViewVersion since) {
            return true;
        }

        @Override
        public CompletableFuture<Void> awaitApplied(long revision) {
            return CompletableFuture.allOf();
        }

        @Override
        public long applied() {
            return 0;
        }

        @Override
        public boolean hasBacklog() {
            return false;
        }

        @Override
        public void fetch(long revision) {}

        @Override
        public void rebuild() {}
    };
}
