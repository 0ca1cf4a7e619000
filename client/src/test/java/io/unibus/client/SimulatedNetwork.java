package io.unibus.client;

import java.time.Duration;
import java.util.Optional;

/** The faults on the paths between one peer and the node. */
public final class SimulatedNetwork {
    /** The share of the peer's frames that a history does not store, as during an election. */
    public double storageLoss;

    /** The share of frames that the bus does not deliver to the peer. */
    public double deliveryLoss;

    /** The share of frames and hints that arrive twice. */
    public double repetition;

    public double hintLoss;

    /** The share of requests that are refused, lost, or carried out without an answer. */
    public double requestFailure;

    public Duration longestDelay = Duration.ofMillis(3);

    /** The time that each direction of a link to the bus takes besides its random delay. */
    public Duration latency = Duration.ZERO;

    /** The rate at which the bus delivers to the peer. The server queues the rest. */
    public long bytesPerSecond = Long.MAX_VALUE;

    /** The simulated time until which a large upload holds back all that the peer sends to the bus. */
    public long uploadEndsAt;

    /** The answer to each request that would change something; empty while the node makes changes. */
    public Optional<FakeRoutes.Answer> refusalOfChanges = Optional.empty();

    public boolean reachesBus = true;

    public void heal() {
        storageLoss = 0;
        deliveryLoss = 0;
        repetition = 0;
        hintLoss = 0;
        requestFailure = 0;
        longestDelay = Duration.ofMillis(3);
        reachesBus = true;
    }
}
