package io.unibus.client;

import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;

/** Provides the keys of rooms in the form that frames need, and keeps the raw ones to itself. Thread-safe. */
interface EpochKeySource {
    /**
     * Fetches and opens this identity's key of an epoch.
     *
     * @param epochLink the link of the chain that began the epoch
     * @throws ProblemException {@code key-not-found} when this identity has none
     * @throws RoomForgedException when it is not the key that an owner committed to
     */
    EpochFrameKey frameKey(VerifiedChain chain, RoomLink epochLink);
}
