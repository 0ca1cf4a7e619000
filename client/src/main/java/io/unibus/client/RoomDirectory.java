package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Keeps a client's subscriptions in step with the rooms that the node lists: joins new ones and ends those that are
 * gone. Accepts invitations automatically if their signer is one of the accepted inviters. Thread-safe; closed by
 * {@link UnibusClient}.
 */
final class RoomDirectory implements BusSession.RoomSource, AutoCloseable {
    private final Endpoint self;
    private final ControlPlaneClient control;
    private final RoomChains chains;
    private final RoomMemory memory;
    private final Function<RoomRef, RoomChannel> connector;
    private final ClientListener listener;
    private final Map<RoomId, RoomChannel> channels = new ConcurrentHashMap<>();
    private final Map<RoomId, RoomInvitation> waiting = new ConcurrentHashMap<>();
    private final Set<RoomId> broken = ConcurrentHashMap.newKeySet();
    /** The rooms that were reported as lacking a chain. They are checked at each update, until an owner adopts them. */
    private final Set<RoomId> notAdopted = ConcurrentHashMap.newKeySet();

    private final Set<Endpoint> inviters = new CopyOnWriteArraySet<>();
    private final List<Consumer<RoomChannel>> roomHandlers = new ArrayList<>();
    private volatile boolean stopped;
    private boolean closed;

    /** @param connector creates the channel of a room, which is not open yet */
    RoomDirectory(
            Endpoint self,
            ControlPlaneClient control,
            RoomChains chains,
            RoomMemory memory,
            Function<RoomRef, RoomChannel> connector,
            ClientListener listener) {
        this.self = self;
        this.control = control;
        this.chains = chains;
        this.memory = memory;
        this.connector = connector;
        this.listener = listener;
    }

    void acceptInvitationsFrom(List<Endpoint> endpoints) {
        inviters.addAll(endpoints);
    }

    /** Calls a handler once for each room, present and future. */
    synchronized void onRoom(Consumer<RoomChannel> handler) {
        roomHandlers.add(handler);
        channels.values().forEach(channel -> handle(channel, handler));
    }

    private void handle(RoomChannel channel, Consumer<RoomChannel> handler) {
        channel.run(() -> {
            try {
                handler.accept(channel);
            } catch (RuntimeException e) {
                listener.onHandlerFailed(channel.id(), e);
            }
        });
    }

    List<RoomInvitation> invitations() {
        return List.copyOf(waiting.values());
    }

    @Override
    public List<RoomChannel> channels() {
        return List.copyOf(channels.values());
    }

    /**
     * Returns a joined room, or joins it now.
     *
     * @throws RoomForkedException when its chain was found to be forked, which is final
     */
    synchronized RoomChannel join(RoomId room) {
        RoomChannel known = channels.get(room);
        if (known != null && !known.isClosed()) {
            return known;
        }
        if (known != null) {
            known.requireNotForked();
        }
        MemberRoom listed = control.roomsOf(self).stream()
                .filter(one -> one.roomId().equals(room))
                .findFirst()
                .orElseThrow(() -> new ProblemException(Problem.of(
                        404, "room-not-found", "Room " + room + " does not exist, or you are not a member of it.")));
        memory.join(room);
        broken.remove(room);
        return begin(verified(listed));
    }

    @Override
    public synchronized void update() {
        if (closed) {
            return;
        }
        List<MemberRoom> listed = control.roomsOf(self);
        Set<RoomId> ids = listed.stream().map(MemberRoom::roomId).collect(Collectors.toSet());
        endUnlisted(ids);
        Set<RoomId> joined = memory.joined();
        for (MemberRoom room : listed) {
            channels.computeIfPresent(room.roomId(), (id, known) -> known.isClosedForNow() ? null : known);
            RoomChannel channel = channels.get(room.roomId());
            if (channel != null) {
                channel.refreshIfBehind(room.epoch());
            } else if (!broken.contains(room.roomId())) {
                joinIfAccepted(room, joined.contains(room.roomId()));
            }
        }
    }

    private void endUnlisted(Set<RoomId> listed) {
        for (RoomId room : new HashSet<>(channels.keySet())) {
            if (!listed.contains(room)) {
                end(room);
            }
        }
        waiting.keySet().retainAll(listed);
        broken.retainAll(listed);
        notAdopted.retainAll(listed);
    }

    /** Ends a room that this identity has left or was removed from, or that was deleted. */
    synchronized void end(RoomId room) {
        RoomChannel channel = channels.remove(room);
        memory.leave(room);
        if (channel != null) {
            channel.close(new ClientClosedException(reasonOfEnd(room)));
            listener.onRoomLeft(room);
        }
    }

    private String reasonOfEnd(RoomId room) {
        try {
            control.room(room);
        } catch (ProblemException e) {
            if (e.hasCode("room-deleted")) {
                return e.detail();
            }
        } catch (ClientException e) {
            ClientLog.debug("cannot find out why room {0} is gone: {1}", room, e.getMessage());
        }
        return "you are not a member of room " + room + " any more";
    }

    private void joinIfAccepted(MemberRoom room, boolean joined) {
        try {
            if (joined) {
                begin(verified(room));
                return;
            }
            RoomInvitation invitation = invitation(room);
            if (invitation.author().filter(this::isAcceptedInviter).isPresent()) {
                memory.join(room.roomId());
                waiting.remove(room.roomId());
                begin(verified(room));
            } else if (waiting.put(room.roomId(), invitation) == null) {
                listener.onInvitation(invitation);
            }
        } catch (ClientException e) {
            if (RoomChains.isNotAdopted(e)) {
                if (notAdopted.add(room.roomId())) {
                    listener.onRoomBroken(room.roomId(), e);
                }
            } else if (!RoomChannel.isPassing(e, room.roomId())) {
                broken.add(room.roomId());
                listener.onRoomBroken(room.roomId(), e);
            }
        }
    }

    private boolean isAcceptedInviter(Endpoint author) {
        return author.equals(self) || inviters.contains(author);
    }

    /** Returns the properties of a room from its verified chain rather than from the node's list. */
    private RoomRef verified(MemberRoom listed) {
        if (!isEncrypted(listed)) {
            return RoomRef.of(listed);
        }
        ChainState state = chains.confirm(listed.roomId())
                .map(VerifiedChain::state)
                .orElseThrow(() -> RoomChains.notAdopted(listed.roomId()));
        ChainMember ownMember = state.member(self)
                .orElseThrow(() ->
                        new RoomForgedException(listed.roomId(), "you are a member, although no owner has added you."));
        return new RoomRef(listed.roomId(), state.subject(), state.epoch(), state.policy(), ownMember.role());
    }

    private boolean isEncrypted(MemberRoom listed) {
        return listed.policy().encrypted()
                || ChainRoomId.hasForm(listed.roomId())
                || chains.known(listed.roomId()).isPresent();
    }

    private RoomInvitation invitation(MemberRoom listed) {
        if (!isEncrypted(listed)) {
            return new RoomInvitation(listed.roomId(), listed.subject(), Optional.empty(), List.of());
        }
        RoomRef room = verified(listed);
        List<RoomLink> links = chains.storedLinks(listed.roomId(), 1);
        Optional<Endpoint> author = Optional.empty();
        for (RoomLink link : links) {
            boolean addsSelf = link.content().actions().stream()
                    .anyMatch(action -> action instanceof LinkAction.Add
                            && action.endpoint().equals(self));
            author = addsSelf ? Optional.of(link.content().author()) : author;
        }
        List<ChainMember> members = chains.known(listed.roomId())
                .map(chain -> List.copyOf(chain.state().members().values()))
                .orElseGet(List::of);
        return new RoomInvitation(listed.roomId(), room.subject(), author, members);
    }

    private RoomChannel begin(RoomRef room) {
        RoomChannel channel = connector.apply(room);
        channels.put(room.roomId(), channel);
        if (stopped) {
            channel.stopHandlers();
        }
        waiting.remove(room.roomId());
        roomHandlers.forEach(handler -> handle(channel, handler)); // before the first message arrives
        channel.listen();
        return channel;
    }

    /** Calls no further handler of messages. */
    void stopHandlers() {
        stopped = true;
        channels.values().forEach(RoomChannel::stopHandlers);
    }

    @Override
    public synchronized void close() {
        closed = true;
        channels.values().forEach(channel -> channel.close(new ClientClosedException("the client was closed")));
        channels.clear();
    }
}
