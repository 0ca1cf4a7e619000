package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import java.util.List;

/** Provides the keys of rooms in the form that frames need, and keeps the raw ones to itself. Thread-safe. */
public interface EpochKeySource {
    /**
     * Fetches this identity's key of an epoch. In a queue, it also opens the keys of earlier epochs with it.
     *
     * @param epochLinks the links that began consecutive epochs, in order; the key of the last one is fetched
     * @return the keys, the latest first. They end early at a link that holds no previous key, or a wrong one
     * @throws ProblemException {@code key-not-found} when this identity has none
     * @throws RoomForgedException when it is not the key that an owner committed to
     */
    List<EpochFrameKey> frameKeys(PinnedChain chain, List<RoomLink> epochLinks);
}
