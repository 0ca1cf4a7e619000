package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** A node and three peers with real clients, on one thread and in simulated time. The same seed gives the same events. */
public final class SimulatedWorld {
    /** Long enough for each retry, and for two of the rounds in which a client looks for what it has missed. */
    private static final Duration SETTLING = Duration.ofSeconds(70);

    private static final HistoryPolicy HISTORY = new HistoryPolicy(Duration.ofDays(1), HistoryPolicy.LEAST_BYTES);
    private static final List<Identity> IDENTITIES = LongStream.range(0, 3)
            .mapToObj(seed -> Identity.generate(new SeededRandom(seed)))
            .toList();

    public final SimulatedTime time;
    public final SimulatedNode node;

    /** The owner of all rooms. */
    public final SimulatedPeer alice;

    public final SimulatedPeer bob;
    public final SimulatedPeer carol;
    public final List<SimulatedPeer> peers;

    private final SeededRandom secrets;

    public SimulatedWorld(long seed) {
        this.time = new SimulatedTime(seed);
        this.node = new SimulatedNode(time);
        this.secrets = new SeededRandom(seed + IDENTITIES.size());
        this.alice = new SimulatedPeer("alice", IDENTITIES.get(0), time, node);
        this.bob = new SimulatedPeer("bob", IDENTITIES.get(1), time, node);
        this.carol = new SimulatedPeer("carol", IDENTITIES.get(2), time, node);
        this.peers = new ArrayList<>(List.of(alice, bob, carol));
    }

    public static RoomPolicy withHistory(boolean isEncrypted) {
        return new RoomPolicy(isEncrypted).withHistory(HISTORY);
    }

    /** Adds a room that all peers have joined. */
    public SimulatedRoom addRoom(RoomPolicy policy) {
        FakeRoom control = FakeRoom.madeBy(alice.identity, policy, secrets);
        for (SimulatedPeer member : List.of(bob, carol)) {
            if (policy.encrypted()) {
                control.joinBy(alice.identity, member.endpoint(), MemberRole.MEMBER);
            } else {
                control.put(member.endpoint(), MemberRole.MEMBER);
            }
        }
        SimulatedRoom room = node.add(control);
        peers.forEach(peer -> peer.join(room));
        return room;
    }

    /** Adds a queue of the least size that all peers have joined. */
    public SimulatedRoom addQueue(Duration maxAge) {
        return addRoom(RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(maxAge, HistoryPolicy.LEAST_BYTES)));
    }

    /** Adds a peer that has joined an encrypted room, and is not started yet. */
    public SimulatedPeer invite(SimulatedRoom room, String name) {
        SimulatedPeer newcomer = new SimulatedPeer(name, Identity.generate(secrets), time, node);
        room.control().joinBy(alice.identity, newcomer.endpoint(), MemberRole.MEMBER);
        node.changed(room);
        return joined(room, newcomer);
    }

    /** Adds another program with the identity of a member, which is not started yet. */
    public SimulatedPeer addTwin(SimulatedRoom room, SimulatedPeer member) {
        return joined(room, new SimulatedPeer(member.name + "'s twin", member.identity, time, node));
    }

    private SimulatedPeer joined(SimulatedRoom room, SimulatedPeer peer) {
        peer.join(room);
        peers.add(peer);
        return peer;
    }

    /** Starts peers, and lets them subscribe. */
    public void start(List<SimulatedPeer> started) {
        started.forEach(SimulatedPeer::start);
        time.pass(Duration.ofSeconds(1));
    }

    /** Replaces the key as another process of the owner does. */
    public void rekey(SimulatedRoom room) {
        room.control().rekeyBy(alice.identity, secrets);
        time.note("the room is in epoch " + room.control().epoch());
        node.changed(room);
    }

    /** Enlarges a queue as another process of the owner does, which dies before it writes a batch. */
    void grow(SimulatedRoom room, long bytes) {
        room.control().growBy(alice.identity, secrets, bytes);
        time.note("the queue has grown in epoch " + room.control().epoch());
        node.changed(room);
    }

    /** Removes a member as another process of the owner does. */
    public void remove(SimulatedRoom room, SimulatedPeer member) {
        member.note("is removed");
        if (room.policy().encrypted()) {
            room.control().rekeyBy(alice.identity, secrets, member.endpoint());
        } else {
            room.control().leave(member.endpoint());
        }
        node.changed(room);
    }

    /** Makes a member leave an encrypted room, as another process of it does. */
    public void leave(SimulatedRoom room, SimulatedPeer member) {
        member.note("leaves");
        room.control().leaveBy(member.identity);
        node.changed(room);
    }

    /** Makes the node list a member of a room as revoked. */
    public void revoke(SimulatedRoom room, Endpoint member) {
        time.note("a member is revoked");
        room.control().revoke(member);
        node.changed(room);
    }

    /** Cuts the link of a peer, which connects again if its network lets it. */
    public void cut(SimulatedPeer peer) {
        peer.note("is cut off");
        node.bus().cut(peer.endpoint());
    }

    /** Restarts the node with the last copy of a history. The room's members and keys stay. */
    public void restore(SimulatedRoom room) {
        putCopyBack(room);
        node.noteImport();
    }

    /** Restores from a copy of the data directory, of which the node knows nothing. */
    public void putCopyBack(SimulatedRoom room) {
        node.bus().restart();
        room.history().restore();
    }

    /** Ends all faults, starts the peers that do not run, and lets everything come to rest. */
    public void settle() {
        time.note("all faults end");
        for (SimulatedPeer peer : peers) {
            peer.network.heal();
            peer.process().resume();
            peer.process().setClockError(Duration.ZERO);
        }
        peers.stream().filter(peer -> !peer.isStarted()).forEach(SimulatedPeer::start);
        time.pass(SETTLING);
    }

    /** Returns the promises that were broken so far. Call it after {@link #settle}. */
    public List<String> brokenPromises() {
        List<String> broken = new ArrayList<>();
        peers.forEach(peer -> peer.faults.forEach(fault -> broken.add(peer.name + " " + fault)));
        node.rooms().forEach(room -> broken.addAll(new PromiseJudge(room, peers).judge()));
        return broken;
    }
}
