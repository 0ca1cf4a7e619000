package io.unibus.client.room;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.SeededScenario;
import io.unibus.client.SimulatedNetwork;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The messages and faults that one seed chooses for a room of a {@link SimulatedWorld}. Used once. */
final class RandomScenario implements SeededScenario {
    private static final int STEPS = 28;
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final Duration LONGEST_FAULT = Duration.ofMinutes(3);
    private static final Duration OLDEST_UNNOTICED_REPLAY = Duration.ofMinutes(5);

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    private final List<Consumer<SimulatedPeer>> faults = new ArrayList<>();
    private int messages;

    RandomScenario(long seed) {
        this.world = new SimulatedWorld(seed);
        this.time = world.time;
        boolean isEncrypted = time.chance(0.6);
        this.room =
                world.addRoom(time.chance(0.8) ? SimulatedWorld.withHistory(isEncrypted) : new RoomPolicy(isEncrypted));
    }

    @Override
    public List<String> trace() {
        return time.trace();
    }

    @Override
    public List<String> play() {
        time.note("the room has " + room.policy());
        chooseFaults();
        world.start(world.peers);
        for (int step = 0; step < STEPS; step++) {
            SimulatedPeer peer = time.oneOf(world.peers);
            try {
                act(peer);
            } catch (UnreachableException | OutcomeUnknownException | ProblemException e) {
                peer.note("fails with " + e.getClass().getSimpleName());
            }
            time.pass(time.upTo(time.oneOf(List.of(MOMENT, MOMENT, Duration.ofSeconds(2), Duration.ofSeconds(40)))));
        }
        time.pass(LONGEST_FAULT);
        world.settle();
        List<String> broken = new ArrayList<>(room.hasHistory() ? List.of() : unheardMembers());
        broken.addAll(world.brokenPromises());
        return broken;
    }

    /** Leaves out some kinds, so that the others come often enough to meet. */
    private void chooseFaults() {
        faults.addAll(List.of(
                this::pause,
                this::keepBusy,
                this::cut,
                this::disturb,
                this::restart,
                this::misadjustClock,
                this::remove));
        if (room.hasHistory()) {
            faults.addAll(List.of(this::addReader, peer -> trim(), peer -> copyOrRestore()));
        }
        if (room.hasHistory() && room.policy().encrypted()) {
            faults.add(peer -> replay());
        }
        faults.removeIf(fault -> time.chance(0.4));
        faults.add(room.policy().encrypted() ? this::rekey : this::cut);
    }

    private void act(SimulatedPeer peer) {
        if (!peer.isStarted() && time.chance(0.4)) {
            peer.start();
        } else if (time.chance(0.5)) {
            time.oneOf(faults).accept(peer);
        } else {
            publish(peer);
        }
    }

    private void publish(SimulatedPeer peer) {
        if (peer.canUse(room)) {
            do {
                var unused = peer.publish(room, "m" + ++messages);
            } while (time.chance(0.25));
        }
    }

    private Duration lengthOfFault() {
        return time.upTo(time.chance(0.5) ? LONGEST_FAULT : Duration.ofSeconds(5));
    }

    /** Makes something happen while clients are in the middle of their work. */
    private void soon(Runnable event) {
        time.after(time.upTo(MOMENT), event);
    }

    private void pause(SimulatedPeer peer) {
        SimulatedProcess process = peer.process();
        Duration length = lengthOfFault();
        peer.note("is paused for " + length);
        process.pause();
        time.after(length, process::resume);
        goOnWithout(peer);
    }

    private void keepBusy(SimulatedPeer peer) {
        Duration length = lengthOfFault();
        peer.note("is busy for " + length);
        peer.process().keepBusy(length);
        goOnWithout(peer);
    }

    /** Sometimes has a message and new keys follow at once on a fault of a peer, which single steps would rarely do. */
    private void goOnWithout(SimulatedPeer peer) {
        if (!room.policy().encrypted() || time.chance(0.6)) {
            return;
        }
        publish(time.oneOf(world.peers));
        time.pass(MOMENT);
        do {
            rekey(peer);
        } while (time.chance(0.3));
        publish(peer);
    }

    private void cut(SimulatedPeer peer) {
        soon(() -> world.cut(peer));
        if (time.chance(0.6)) {
            peer.network.reachesBus = false;
            time.after(lengthOfFault(), () -> peer.network.reachesBus = true);
            goOnWithout(peer);
        }
    }

    private void disturb(SimulatedPeer peer) {
        List<Double> shares = List.of(0.0, 0.3, 1.0);
        SimulatedNetwork network = peer.network;
        network.storageLoss = time.oneOf(shares);
        network.deliveryLoss = time.oneOf(shares);
        network.repetition = time.oneOf(shares);
        network.hintLoss = time.oneOf(shares);
        network.requestFailure = time.oneOf(shares);
        network.longestDelay = time.upTo(time.chance(0.3) ? Duration.ofSeconds(1) : MOMENT);
        Duration length = lengthOfFault();
        peer.note("has a bad network for " + length + ", in which " + network.requestFailure + " of the requests fail");
        time.after(length, network::heal);
    }

    private void restart(SimulatedPeer peer) {
        if (time.chance(0.5)) {
            peer.kill();
        } else {
            peer.stop();
        }
        if (time.chance(0.4)) {
            peer.start();
        }
    }

    private void misadjustClock(SimulatedPeer peer) {
        Duration error = time.upTo(time.chance(0.5) ? Duration.ofHours(2) : Duration.ofMinutes(4))
                .multipliedBy(time.chance(0.5) ? 1 : -1);
        peer.note("has a clock that is wrong by " + error);
        peer.process().setClockError(error);
    }

    private void rekey(SimulatedPeer peer) {
        if (peer.equals(world.alice) && peer.canUse(room)) {
            peer.rekey(room);
        } else {
            world.rekey(room);
        }
    }

    private void remove(SimulatedPeer peer) {
        if (peer.equals(world.carol) && room.hasMember(peer.endpoint())) {
            if (!room.policy().encrypted() || time.chance(0.4)) {
                world.remove(room, peer);
            } else if (time.chance(0.5)) {
                world.leave(room, peer);
            } else {
                world.revoke(room, peer.endpoint());
            }
        }
    }

    private void addReader(SimulatedPeer peer) {
        if (peer.canUse(room)) {
            peer.subscribeAfter(room, time.random().nextInt((int) room.history().last() + 1));
        }
    }

    private void trim() {
        soon(() -> room.history().trimTo(time.random().nextInt(4)));
    }

    private void copyOrRestore() {
        soon(time.chance(0.5) ? room.history()::copy : () -> world.restore(room));
    }

    /**
     * Stores a frame again, as any member can. A reader that begins in the middle of a history without marks notices that
     * only if the frame is old.
     */
    private void replay() {
        Instant limit = time.instant().minus(OLDEST_UNNOTICED_REPLAY).minusSeconds(1);
        room.history().kept().stream()
                .filter(entry -> entry.header().orElseThrow().time().isBefore(limit))
                .findFirst()
                .ifPresent(old -> world.node
                        .bus()
                        .store(room, "replay-" + ++messages, old.frame().bytes()));
    }

    /** Makes each member say something in a room without history, and returns who has not heard whom. */
    private List<String> unheardMembers() {
        List<SimulatedPeer> members = world.peers.stream()
                .filter(peer -> room.hasMember(peer.endpoint()))
                .toList();
        for (SimulatedPeer member : members) {
            var unused = member.publish(room, member.name);
        }
        world.settle();
        return members.stream()
                .flatMap(reader -> members.stream()
                        .filter(sender -> !reader.texts(room).contains(sender.name))
                        .map(sender -> reader.name + " does not hear " + sender.name + " after the faults"))
                .toList();
    }
}
