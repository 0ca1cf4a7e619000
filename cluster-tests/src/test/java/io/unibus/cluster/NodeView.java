package io.unibus.cluster;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The rooms as a node shows them to their members over HTTP. The test has the identities of all members. Thread-safe.
 */
public final class NodeView implements RoomView {
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Map<Endpoint, ControlPlaneClient> clients = new TreeMap<>();
    /** The client of a member of each room that was found, which is asked first when the room is looked at again. */
    private final Map<RoomId, ControlPlaneClient> members = new ConcurrentHashMap<>();

    public NodeView(URI node, Collection<Identity> identities) {
        identities.forEach(identity -> clients.put(identity.endpoint(), ControlPlaneClient.of(node, identity)));
    }

    NodeView(ClusterNode node, Collection<Identity> identities) {
        identities.forEach(identity -> clients.put(identity.endpoint(), node.client(identity)));
    }

    @Override
    public Optional<Found> room(RoomId id, Collection<Endpoint> candidates) {
        List<ControlPlaneClient> asking =
                new ArrayList<>(candidates.stream().map(this::client).toList());
        Optional.ofNullable(members.get(id)).ifPresent(member -> asking.add(0, member));
        for (ControlPlaneClient client : asking) {
            Optional<Room> room = found(() -> client.room(id));
            if (room.isPresent()) {
                members.put(id, client);
                return Optional.of(new Found(
                        room.get().epoch().number(),
                        room.get().rekeyRequired(),
                        rolesOf(client, id),
                        Optional.empty()));
            }
        }
        return Optional.empty();
    }

    private static SortedMap<Endpoint, MemberRole> rolesOf(ControlPlaneClient client, RoomId id) {
        SortedMap<Endpoint, MemberRole> roles = new TreeMap<>();
        found(() -> client.members(id)).stream()
                .flatMap(List::stream)
                .forEach(member -> roles.put(member.endpoint(), member.role()));
        return roles;
    }

    @Override
    public List<RoomLink> links(RoomId id) {
        return links(Optional.ofNullable(members.get(id)).orElseThrow(), id);
    }

    /** Returns all links of a room's chain, as a member of the room is shown them. */
    public static List<RoomLink> links(ControlPlaneClient member, RoomId id) {
        List<RoomLink> links = new ArrayList<>();
        boolean more = true;
        while (more) {
            RoomLinks page = found(() -> member.links(id, 1L + links.size())).orElseThrow();
            page.links().forEach(link -> links.add(RoomLink.parse(link)));
            more = page.more();
        }
        return links;
    }

    @Override
    public Optional<SealedKey> key(RoomId id, long epoch, Endpoint endpoint) {
        return found(() -> client(endpoint).key(id, new Epoch(epoch)).sealedKey());
    }

    @Override
    public boolean showsKeysOf(Found room, Endpoint endpoint) {
        return room.members().contains(endpoint);
    }

    @Override
    public Set<RoomId> roomsOf(Endpoint endpoint) {
        return found(() -> client(endpoint).roomsOf(endpoint)).stream()
                .flatMap(List::stream)
                .map(MemberRoom::roomId)
                .collect(Collectors.toSet());
    }

    private ControlPlaneClient client(Endpoint endpoint) {
        return Optional.ofNullable(clients.get(endpoint)).orElseThrow();
    }

    /**
     * Returns what a read finds; empty when the node answers that it is not there. Repeats the read while the node has
     * no quorum, which can happen for a moment at any time.
     */
    public static <T> Optional<T> found(Supplier<T> read) {
        long begin = System.nanoTime();
        while (true) {
            try {
                return Optional.of(read.get());
            } catch (ProblemException e) {
                if (e.status() == NOT_FOUND) {
                    return Optional.empty();
                }
                if (e.status() != UNAVAILABLE || System.nanoTime() - begin > HangLimit.DURATION.toNanos()) {
                    throw e;
                }
            }
            Await.pause(PAUSE);
        }
    }
}
