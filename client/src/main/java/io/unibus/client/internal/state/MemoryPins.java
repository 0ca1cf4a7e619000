package io.unibus.client.internal.state;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores verified chains in memory. After a restart each room is trusted on first use again. */
public final class MemoryPins implements ChainPins {
    private final Map<RoomId, PinnedChain> chains = new HashMap<>();
    private final Map<RoomId, List<RoomLink>> links = new HashMap<>();
    private final Map<RoomId, LostRemovals> lostRemovals = new HashMap<>();

    @Override
    public synchronized Optional<PinnedChain> find(RoomId room) {
        return Optional.ofNullable(chains.get(room));
    }

    @Override
    public synchronized void append(List<RoomLink> added, PinnedChain after) {
        List<RoomLink> unstored =
                ChainOverlap.unstored(added, links(after.room(), added.get(0).number() - 1));
        if (!unstored.isEmpty()) {
            links.computeIfAbsent(after.room(), room -> new ArrayList<>()).addAll(unstored);
            chains.put(after.room(), after);
        }
    }

    @Override
    public synchronized void replace(List<RoomLink> all, PinnedChain chain) {
        links.put(chain.room(), new ArrayList<>(all));
        chains.put(chain.room(), chain);
    }

    @Override
    public synchronized LostRemovals lostRemovals(RoomId room) {
        return lostRemovals.getOrDefault(room, LostRemovals.NONE);
    }

    @Override
    public synchronized void saveLostRemovals(RoomId room, LostRemovals lost) {
        lostRemovals.put(room, lost);
    }

    @Override
    public synchronized List<RoomId> rooms() {
        return List.copyOf(links.keySet());
    }

    @Override
    public synchronized List<LinkContent> firstLinks() {
        return links.values().stream().map(chain -> chain.get(0).content()).toList();
    }

    @Override
    public synchronized List<RoomLink> links(RoomId room, long from) {
        List<RoomLink> all = links.getOrDefault(room, List.of());
        return List.copyOf(all.subList((int) Math.min(Math.max(0, from - 1), all.size()), all.size()));
    }

    @Override
    public synchronized void forget(RoomId room) {
        chains.remove(room);
        links.remove(room);
        lostRemovals.remove(room);
    }
}
