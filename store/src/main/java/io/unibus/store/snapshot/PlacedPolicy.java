package io.unibus.store.snapshot;

import io.unibus.protocol.RoomPolicy;
import java.util.OptionalInt;

/**
 * The parts of a room's record that say how its history is stored.
 *
 * @param shard the number of the stream that it shares; empty if it has its own
 */
public record PlacedPolicy(RoomPolicy policy, OptionalInt shard) {}
