package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The faults that a scenario causes in a simulated queue and its members. */
public final class QueueFaults {
    public static final Duration LONGEST_FAULT = Duration.ofSeconds(60);
    private static final Duration MOMENT = Duration.ofMillis(20);

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    private final SimulatedQueue storage;
    private final Consumer<SimulatedPeer> program;
    private final Map<String, Consumer<SimulatedPeer>> faults = new LinkedHashMap<>();

    /** The runs whose handlers could not be stopped in time, and those that had a reason to stop them. */
    public final Set<SimulatedProcess> frozen = new HashSet<>();

    public final Set<SimulatedProcess> stopped = new HashSet<>();
    public long copiedAt;
    public long restoredAt;

    /** @param program runs at each start of a peer */
    public QueueFaults(SimulatedWorld world, SimulatedRoom room, Consumer<SimulatedPeer> program) {
        this.world = world;
        this.time = world.time;
        this.room = room;
        this.storage = world.node.queue(room);
        this.program = program;
    }

    public void choose(boolean isMild, boolean restores, boolean resizes) {
        faults.put("trim", peer -> storage.trim(time.random().nextInt(2)));
        faults.put("rekey", peer -> world.rekey(room));
        faults.put("replay", peer -> replay());
        faults.put("stop", this::stop);
        faults.put("newcomer", peer -> {
            if (world.peers.size() == 3) {
                start(world.invite(room, "dave"));
            }
        });
        if (!isMild) {
            faults.put("kill", this::kill);
            faults.put("freeze", this::freeze);
            faults.put("outage", this::isolate);
            faults.put("bad network", this::disturb);
            faults.put("lag", this::lag);
            faults.put("removal", peer -> remove(world.carol));
            faults.put("wrong clock", this::jump);
        }
        if (resizes) {
            faults.put("resize", peer -> world.grow(room, time.oneOf(List.of(1L << 10, 1L << 20, 8L << 20))));
        }
        if (restores) {
            faults.put("restore", peer -> restoreLater());
        }
    }

    /** Causes one of the chosen faults, and returns its name. */
    public String strike(SimulatedPeer peer) {
        Map.Entry<String, Consumer<SimulatedPeer>> fault = time.oneOf(List.copyOf(faults.entrySet()));
        peer.note("draws the fault: " + fault.getKey());
        fault.getValue().accept(peer);
        return fault.getKey();
    }

    public List<SimulatedPeer> members() {
        return world.peers.stream()
                .filter(peer -> room.hasMember(peer.endpoint()))
                .toList();
    }

    public void start(SimulatedPeer peer) {
        peer.network.heal();
        peer.start();
        assertThat(time.passUntil(() -> peer.canUse(room), LONGEST_FAULT))
                .as(peer.name + " can open the queue")
                .isTrue();
        program.accept(peer);
    }

    private void stop(SimulatedPeer peer) {
        stopped.add(peer.process());
        peer.stop();
        start(peer);
    }

    private void kill(SimulatedPeer peer) {
        frozen.add(peer.process());
        peer.kill();
    }

    private void freeze(SimulatedPeer peer) {
        frozen.add(peer.process());
        peer.process().pause();
        time.after(time.upTo(LONGEST_FAULT), peer.process()::resume);
    }

    private void jump(SimulatedPeer peer) {
        SimulatedProcess process = peer.process();
        Duration most = time.oneOf(List.of(Duration.ofMinutes(1), Duration.ofDays(1), Duration.ofDays(400)));
        process.setClockError(time.upTo(most.multipliedBy(2)).minus(most));
        time.after(time.upTo(LONGEST_FAULT.multipliedBy(2)), () -> process.setClockError(Duration.ZERO));
    }

    private void isolate(SimulatedPeer peer) {
        world.cut(peer);
        peer.network.reachesBus = false;
        peer.network.requestFailure = time.oneOf(List.of(0.0, 1.0));
        time.after(time.upTo(LONGEST_FAULT), peer.network::heal);
    }

    private void disturb(SimulatedPeer peer) {
        List<Double> shares = List.of(0.0, 0.3, 1.0);
        peer.network.storageLoss = time.oneOf(shares);
        peer.network.deliveryLoss = time.oneOf(shares);
        peer.network.repetition = time.oneOf(shares);
        peer.network.requestFailure = time.oneOf(shares);
        peer.network.longestDelay = time.upTo(time.chance(0.3) ? Duration.ofSeconds(1) : MOMENT);
        time.after(time.upTo(LONGEST_FAULT), peer.network::heal);
    }

    /** Lets a peer write but not read, until the log is trimmed ahead of it. */
    private void lag(SimulatedPeer peer) {
        peer.network.deliveryLoss = 1;
        peer.network.requestFailure = 1;
        time.after(time.upTo(LONGEST_FAULT), () -> {
            storage.trim(0);
            peer.network.heal();
        });
    }

    private void replay() {
        world.node
                .bus()
                .store(
                        room,
                        "replay-" + time.nanos(),
                        time.oneOf(room.history().entries()).frame().bytes());
    }

    private void remove(SimulatedPeer peer) {
        if (room.hasMember(peer.endpoint())) {
            stopped.add(peer.process());
            world.remove(room, peer);
        }
    }

    private void restoreLater() {
        if (copiedAt == 0) {
            copiedAt = time.nanos();
            storage.copy();
            time.after(time.upTo(LONGEST_FAULT), () -> {
                world.node.bus().restart();
                storage.restore();
                restoredAt = time.nanos();
            });
        }
    }
}
