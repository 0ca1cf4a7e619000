package io.unibus.client;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.DirectHeader;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A server of the bus in simulated time, with the links to it. Each direction of a link keeps its order. */
public final class SimulatedBus {
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(5);
    private static final Duration LATEST_REPEAT = Duration.ofSeconds(3);

    /** Sees what a client hands to its link. */
    interface Observer {
        /** @param epochAtConnect the room's epoch when the link was made */
        void publishes(SimulatedRoom room, byte[] frame, Epoch epochAtConnect);
    }

    private final SimulatedTime time;
    private final Collection<SimulatedRoom> rooms;
    private final List<Link> links = new ArrayList<>();
    private long directFrames;

    /** @param rooms a view of the node's rooms */
    SimulatedBus(SimulatedTime time, Collection<SimulatedRoom> rooms) {
        this.time = time;
        this.rooms = rooms;
    }

    BusLink.Connector connector(Endpoint peer, SimulatedNetwork network, SimulatedProcess process, Observer observer) {
        return (servers, named, events) -> {
            if (!network.reachesBus) {
                throw new ConnectException("the bus cannot be reached");
            }
            Link link = new Link(peer, network, process, events, observer);
            link.named.addAll(named);
            links.add(link);
            return link;
        };
    }

    /** Ends the links of a peer. What is on its way to the server may still arrive. */
    void cut(Endpoint peer) {
        links.stream().filter(link -> link.peer.equals(peer)).toList().forEach(link -> link.cut(time.chance(0.5)));
    }

    /** Ends all links, with everything that is on its way to the server. */
    public void restart() {
        List.copyOf(links).forEach(link -> link.cut(true));
    }

    /** Returns the number of frames of calls that have reached the server so far. */
    public long directFrames() {
        return directFrames;
    }

    void hint(Endpoint peer) {
        BusMessage hint = new BusMessage(BusSubjects.hints(peer), "", 0, Optional.empty(), new byte[0]);
        links.forEach(link -> link.deliver(hint, link.network.hintLoss));
    }

    /** Makes a history store a frame, and passes it on if it does. */
    public void store(SimulatedRoom room, String id, byte[] bytes) {
        room.history().store(id, room.header(bytes), bytes).ifPresent(frame -> {
            BusMessage stored =
                    new BusMessage(room.heard(), id, frame.position(), Optional.of(frame.storedAt()), bytes);
            listeners(room).forEach(link -> link.deliver(stored, link.network.deliveryLoss));
        });
    }

    public boolean isSubscribed(Endpoint peer, SimulatedRoom room) {
        return links.stream().anyMatch(link -> link.peer.equals(peer) && link.subscriptions.contains(room.heard()));
    }

    private Stream<Link> listeners(SimulatedRoom room) {
        return links.stream().filter(link -> room.granted().contains(link.peer));
    }

    private Optional<SimulatedRoom> roomAnnouncedOn(String subject) {
        return rooms.stream()
                .filter(room -> BusSubjects.announcements(room.id()).equals(subject))
                .findFirst();
    }

    /** One direction of a link. */
    private final class Wire {
        private long lastArrival;

        void carry(Duration longestDelay, Runnable arrival) {
            lastArrival =
                    Math.max(lastArrival, time.nanos() + time.upTo(longestDelay).toNanos());
            time.after(Duration.ofNanos(lastArrival - time.nanos()), arrival);
        }
    }

    private final class Link implements BusLink {
        private final Endpoint peer;
        private final SimulatedNetwork network;
        private final SimulatedProcess process;
        private final Events events;
        private final Observer observer;
        private final Map<RoomId, Epoch> epochsAtConnect = new HashMap<>();
        private final Set<String> subscriptions = new HashSet<>();
        private final Set<RoomId> named = new HashSet<>();
        private final Wire up = new Wire();
        private final Wire down = new Wire();

        /** True while the client takes the link for open. It learns of a cut with a delay. */
        private boolean isOpen = true;

        private boolean isCut;
        private long downloadEndsAt;
        private long pings;
        private long pongs;

        Link(Endpoint peer, SimulatedNetwork network, SimulatedProcess process, Events events, Observer observer) {
            this.peer = peer;
            this.network = network;
            this.process = process;
            this.events = events;
            this.observer = observer;
            rooms.forEach(room -> epochsAtConnect.put(room.id(), room.control().epoch()));
        }

        private void toServer(Runnable arrival) {
            if (isOpen && !isCut) {
                up.lastArrival = Math.max(
                        up.lastArrival, Math.max(network.uploadEndsAt, time.nanos() + network.latency.toNanos()));
                up.carry(network.longestDelay, () -> {
                    if (links.contains(this)) {
                        arrival.run();
                    }
                });
            }
        }

        private void toClient(Runnable arrival) {
            down.lastArrival =
                    Math.max(down.lastArrival, Math.max(downloadEndsAt, time.nanos()) + network.latency.toNanos());
            down.carry(
                    network.longestDelay,
                    () -> process.run(() -> {
                        if (isOpen) {
                            arrival.run();
                        }
                    }));
        }

        void cut(boolean losesSent) {
            isCut = true;
            if (losesSent) {
                links.remove(this);
            }
            up.carry(Duration.ZERO, () -> links.remove(this));
            toClient(() -> {
                isOpen = false;
                events.lost();
            });
        }

        void deliver(BusMessage message, double loss) {
            if (isCut || !subscriptions.contains(message.subject()) || time.chance(loss)) {
                return;
            }
            downloadEndsAt = Math.max(downloadEndsAt, time.nanos())
                    + message.bytes().length * 1_000_000_000L / network.bytesPerSecond;
            toClient(() -> events.arrived(message));
            // No client can tell the repetition of such a message from a new one.
            boolean isPlainAndLive = message.position() == 0 && !message.id().isEmpty();
            if (!isPlainAndLive && time.chance(network.repetition)) {
                toClient(() -> events.arrived(message));
            }
        }

        /** Delivers an announcement or a direct frame, whose repetition may also come after later ones. */
        private void deliverLive(BusMessage message) {
            deliver(message, network.deliveryLoss);
            if (time.chance(network.repetition)) {
                time.after(time.upTo(LATEST_REPEAT), () -> deliver(message, network.deliveryLoss));
            }
        }

        private boolean maySubscribe(String subject) {
            return subject.equals(BusSubjects.hints(peer))
                    || subject.startsWith(BusSubjects.inbox(peer) + ".")
                    || rooms.stream()
                            .filter(room -> room.granted().contains(peer) && named.contains(room.id()))
                            .anyMatch(room -> room.heard().equals(subject)
                                    || BusSubjects.announcements(room.id()).equals(subject));
        }

        @Override
        public void subscribe(String subject) {
            toServer(() -> {
                if (maySubscribe(subject)) {
                    subscriptions.add(subject);
                } else {
                    toClient(() -> events.denied(subject));
                }
            });
        }

        @Override
        public void unsubscribe(String subject) {
            toServer(() -> subscriptions.remove(subject));
        }

        @Override
        public void requestRooms(List<RoomId> wanted) {
            toServer(() -> {
                if (named.addAll(wanted)) {
                    hint(peer);
                }
            });
        }

        @Override
        public boolean publish(String subject, String id, byte[] bytes) {
            if (subject.startsWith("_INBOX.") || roomAnnouncedOn(subject).isPresent()) {
                return request(subject, "", bytes);
            }
            SimulatedRoom room = rooms.stream()
                    .filter(one -> one.published().equals(subject))
                    .findFirst()
                    .orElseThrow();
            observer.publishes(room, bytes, epochsAtConnect.getOrDefault(room.id(), Epoch.FIRST));
            toServer(() -> route(room, id, bytes));
            if (room.hasHistory() && time.chance(network.repetition)) {
                toServer(() -> route(room, id, bytes));
            }
            return isOpen;
        }

        @Override
        public boolean request(String subject, String replyTo, byte[] bytes) {
            toServer(() -> routeLive(subject, replyTo, bytes));
            return isOpen;
        }

        /** @param replyTo empty for none */
        private void routeLive(String subject, String replyTo, byte[] bytes) {
            Optional<SimulatedRoom> room = roomAnnouncedOn(subject);
            if (room.isPresent() && !room.get().granted().contains(peer)) {
                toClient(() -> events.denied(subject));
                return;
            }
            directFrames += DirectHeader.isClaimedBy(bytes) ? 1 : 0;
            List<Link> receivers = room.map(SimulatedBus.this::listeners)
                    .orElseGet(links::stream)
                    .filter(link -> !link.equals(this) && link.subscriptions.contains(subject))
                    .toList();
            receivers.forEach(link -> link.deliverLive(new BusMessage(subject, "", 0, Optional.empty(), bytes)));
            if (receivers.isEmpty() && !replyTo.isEmpty()) {
                String replies = replyTo.substring(0, replyTo.lastIndexOf('.')) + ".*";
                deliver(new BusMessage(replies, replyTo, 0, Optional.empty(), new byte[0]), network.deliveryLoss);
            }
        }

        private void route(SimulatedRoom room, String id, byte[] bytes) {
            if (!room.granted().contains(peer)) {
                toClient(() -> events.denied(room.published()));
            } else if (!room.hasHistory()) {
                BusMessage message = new BusMessage(room.heard(), id, 0, Optional.empty(), bytes);
                listeners(room)
                        .filter(link -> !link.equals(this))
                        .forEach(link -> link.deliver(message, link.network.deliveryLoss));
            } else if (!time.chance(network.storageLoss)) {
                store(room, id, bytes);
            }
        }

        @Override
        public boolean flush() {
            long ping = ++pings;
            toServer(() -> toClient(() -> pongs = ping));
            return time.passUntil(() -> pongs >= ping || !isOpen, FLUSH_LIMIT) && isOpen;
        }

        @Override
        public String server() {
            return SimulatedNode.BUS.toString();
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public String reasonOfEnd() {
            return "the link was cut";
        }

        @Override
        public void close() {
            isOpen = false;
            cut(false);
        }
    }
}
