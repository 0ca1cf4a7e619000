package io.unibus.cluster;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The rooms in a store, with the keys of present and former members. */
public record StoreView(Store store) implements RoomView {
    private static final int LINKS_AT_ONCE = 1_000;

    @Override
    public Optional<Found> room(RoomId id, Collection<Endpoint> candidates) {
        return store.findRoom(id)
                .map(state -> new Found(
                        state.room().epoch().number(), state.room().rekeyRequired(), rolesOf(state), state.head()));
    }

    private static SortedMap<Endpoint, MemberRole> rolesOf(RoomState state) {
        SortedMap<Endpoint, MemberRole> roles = new TreeMap<>();
        state.members().values().forEach(member -> roles.put(member.endpoint(), member.role()));
        return roles;
    }

    @Override
    public List<RoomLink> links(RoomId id) {
        List<RoomLink> links = new ArrayList<>();
        List<RoomLink> page;
        do {
            page = store.links(id, 1L + links.size(), LINKS_AT_ONCE);
            links.addAll(page);
        } while (!page.isEmpty());
        return links;
    }

    @Override
    public Optional<SealedKey> key(RoomId id, long epoch, Endpoint endpoint) {
        return store.findKey(id, new Epoch(epoch), endpoint).map(RoomKey::sealedKey);
    }

    @Override
    public boolean showsKeysOf(Found room, Endpoint endpoint) {
        return true;
    }

    @Override
    public Set<RoomId> roomsOf(Endpoint endpoint) {
        return store.roomsOf(endpoint).stream().map(MemberRoom::roomId).collect(Collectors.toSet());
    }
}
