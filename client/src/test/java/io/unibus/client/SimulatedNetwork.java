package io.unibus.client;

import java.time.Duration;
import java.util.Optional;

/** The faults on the paths between one peer and the node. */
final class SimulatedNetwork {
    /** The share of the peer's frames that a history does not store, as during an election. */
    double storageLoss;

    /** The share of frames that the bus does not deliver to the peer. */
    double deliveryLoss;

    /** The share of frames and hints that arrive twice. */
    double repetition;

    double hintLoss;

    /** The share of requests that are refused, lost, or carried out without an answer. */
    double requestFailure;

    Duration longestDelay = Duration.ofMillis(3);

    /** The time that each direction of a link to the bus takes besides its random delay. */
    Duration latency = Duration.ZERO;

    /** The rate at which the bus delivers to the peer. The server queues the rest. */
    long bytesPerSecond = Long.MAX_VALUE;

    /** The simulated time until which a large upload holds back all that the peer sends to the bus. */
    long uploadEndsAt;

    /** The answer to each request that would change something; empty while the node makes changes. */
    Optional<FakeRoutes.Answer> refusalOfChanges = Optional.empty();

    boolean reachesBus = true;

    void heal() {
        storageLoss = 0;
        deliveryLoss = 0;
        repetition = 0;
        hintLoss = 0;
        requestFailure = 0;
        longestDelay = Duration.ofMillis(3);
        reachesBus = true;
    }
}
