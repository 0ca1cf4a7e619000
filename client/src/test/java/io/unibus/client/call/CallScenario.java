package io.unibus.client.call;

import io.unibus.client.ClientClosedException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.SeededScenario;
import io.unibus.client.SimulatedNetwork;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The calls and faults that one seed chooses for a {@link SimulatedWorld}, in which everybody calls and most serve. Used once. */
final class CallScenario implements SeededScenario {
    private static final int STEPS = 30;
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final Duration SHORT_FAULT = Duration.ofSeconds(3);
    private static final Duration LONG_FAULT = Duration.ofSeconds(60);
    private static final Duration LONGEST_HANDLER = Duration.ofSeconds(40);
    /** Twice the longest pause between two acknowledgements of a call. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    /** True if the faults are only those that no call may fail of: some loss, repeats, rekeys and cuts with a quick return. */
    private final boolean isMild;

    private final List<Consumer<SimulatedPeer>> faults = new ArrayList<>();
    private final List<SimulatedCall> calls = new ArrayList<>();
    /** The instances that each run was told are present, by their ids. */
    private final Map<SimulatedProcess, Map<String, InstanceInfo>> views = new HashMap<>();

    private final List<String> outcomes = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();

    CallScenario(long seed) {
        this.world = new SimulatedWorld(seed);
        this.time = world.time;
        this.room = world.addRoom(time.chance(0.3) ? SimulatedWorld.withHistory(true) : new RoomPolicy(true));
        this.isMild = time.chance(0.3);
    }

    @Override
    public List<String> trace() {
        return time.trace();
    }

    /** Returns how each call had ended when it was judged. */
    List<String> outcomes() {
        return outcomes;
    }

    @Override
    public List<String> play() {
        try (SimulatedThreads threads = time.useThreads()) {
            chooseFaults();
            world.peers.forEach(this::start);
            time.pass(Duration.ofSeconds(1));
            for (int step = 0; step < STEPS; step++) {
                act(time.oneOf(world.peers));
                time.pass(time.upTo(time.oneOf(List.of(MOMENT, MOMENT, MOMENT, Duration.ofSeconds(1), SHORT_FAULT))));
            }
            time.pass(isMild ? SHORT_FAULT : LONG_FAULT);
            settle();
            judge(threads);
            return List.copyOf(broken);
        }
    }

    private void chooseFaults() {
        time.note(isMild ? "the faults are mild" : "the faults are severe");
        if (!isMild) {
            faults.addAll(List.of(this::pause, this::restart, this::restart, this::misadjustClock, this::remove));
            faults.removeIf(fault -> time.chance(0.3));
        }
        faults.addAll(List.of(this::cut, this::disturb, peer -> world.rekey(room)));
    }

    private void act(SimulatedPeer peer) {
        if (!peer.isStarted()) {
            start(peer);
        } else if (time.chance(0.4)) {
            time.oneOf(faults).accept(peer);
        } else if (peer.canUse(room)) {
            do {
                call(peer, plan());
            } while (time.chance(0.4));
        }
    }

    private void start(SimulatedPeer peer) {
        try {
            peer.start();
        } catch (UnreachableException | OutcomeUnknownException | ProblemException e) {
            peer.note("fails with " + e.getClass().getSimpleName());
            return;
        }
        SimulatedProcess run = peer.process();
        run.executor(ClientRuntime.Work.CALLS).execute(() -> {
            try {
                if (run.await(() -> peer.canUse(room) || !room.hasMember(peer.endpoint()), Duration.ofHours(1))
                        && peer.canUse(room)) {
                    appear(peer, run);
                }
            } catch (ClientClosedException e) {
                peer.note("has closed the room");
            }
        });
    }

    private void appear(SimulatedPeer peer, SimulatedProcess run) {
        Map<String, InstanceInfo> view = new HashMap<>();
        views.put(run, view);
        peer.in(room).onPresence(event -> {
            InstanceInfo instance = event.instance();
            InstanceInfo before = event.kind() == PresenceEvent.Kind.WENT
                    ? view.remove(instance.id())
                    : view.put(instance.id(), instance);
            require((before == null) == (event.kind() == PresenceEvent.Kind.CAME), peer.name + " is told " + event);
        });
        if (!peer.equals(world.alice) || time.chance(0.3)) {
            peer.in(room)
                    .serve(
                            ServiceOffer.named(SimulatedCall.SERVICE).concurrency(time.oneOf(List.of(1, 3, 16))),
                            call -> calls.get(Integer.parseInt(call.headers().get(SimulatedCall.NUMBER)))
                                    .handle(call, peer, run));
        }
    }

    private SimulatedCall.Plan plan() {
        SimulatedCall.Form form = time.oneOf(List.of(SimulatedCall.Form.values()));
        boolean isLong = form != SimulatedCall.Form.TWO_WAY && time.chance(0.08);
        boolean isLarge = !isLong && time.chance(0.04);
        int parts = isLong ? 1_500 : time.random().nextInt(8);
        Duration work = time.upTo(time.oneOf(List.of(MOMENT, SHORT_FAULT, SHORT_FAULT, LONGEST_HANDLER)));
        return new SimulatedCall.Plan(
                form,
                time.chance(0.03) ? 1_200_000 : 10,
                parts,
                isLarge ? 300_000 : 10,
                isLong ? Duration.ZERO : work.dividedBy(parts + 1),
                time.chance(0.1),
                time.chance(0.4),
                time.chance(0.5)
                        ? Optional.empty()
                        : Optional.of(MOMENT.plus(time.upTo(LONG_FAULT).dividedBy(time.oneOf(List.of(1, 20))))));
    }

    private SimulatedCall call(SimulatedPeer caller, SimulatedCall.Plan plan) {
        SimulatedCall call = new SimulatedCall(calls.size(), plan, caller);
        calls.add(call);
        call.begin(caller.in(room));
        return call;
    }

    private Duration lengthOfFault() {
        return time.upTo(isMild || time.chance(0.5) ? SHORT_FAULT : LONG_FAULT);
    }

    private void pause(SimulatedPeer peer) {
        Duration length = lengthOfFault();
        peer.note("is paused for " + length);
        peer.process().pause();
        time.after(length, peer.process()::resume);
    }

    private void cut(SimulatedPeer peer) {
        time.after(time.upTo(MOMENT), () -> world.cut(peer));
        if (time.chance(0.5)) {
            peer.network.reachesBus = false;
            time.after(lengthOfFault(), () -> peer.network.reachesBus = true);
        }
    }

    private void disturb(SimulatedPeer peer) {
        List<Double> shares = isMild ? List.of(0.0, 0.1) : List.of(0.0, 0.3, 1.0);
        SimulatedNetwork network = peer.network;
        network.deliveryLoss = time.oneOf(shares);
        network.repetition = time.oneOf(List.of(0.0, 0.3, 1.0));
        network.hintLoss = time.oneOf(shares);
        network.requestFailure = time.oneOf(shares);
        network.longestDelay = time.upTo(time.chance(0.3) ? Duration.ofMillis(500) : MOMENT);
        Duration length = isMild ? time.upTo(LONG_FAULT) : lengthOfFault();
        peer.note("has a bad network for " + length + ", which loses " + network.deliveryLoss + " of its frames");
        time.after(length, network::heal);
    }

    private void restart(SimulatedPeer peer) {
        if (time.chance(0.6)) {
            peer.kill();
        } else {
            peer.stop();
        }
        if (time.chance(0.4)) {
            start(peer);
        }
    }

    private void misadjustClock(SimulatedPeer peer) {
        Duration error = time.upTo(time.chance(0.5) ? Duration.ofHours(2) : Duration.ofMinutes(4))
                .multipliedBy(time.chance(0.5) ? 1 : -1);
        peer.note("has a clock that is wrong by " + error);
        peer.process().setClockError(error);
    }

    /** Leaves out rooms with history, in which the peer's subscription to messages may rightly fail of the removal. */
    private void remove(SimulatedPeer peer) {
        if (peer.equals(world.carol) && !room.hasHistory() && room.hasMember(peer.endpoint())) {
            world.remove(room, peer);
        }
    }

    private void settle() {
        for (SimulatedPeer peer : world.peers) {
            peer.network.heal();
            if (!peer.isStarted()) {
                start(peer);
            }
        }
        world.settle();
    }

    private void judge(SimulatedThreads threads) {
        List<SimulatedPeer> members = world.peers.stream()
                .filter(peer -> room.hasMember(peer.endpoint()))
                .toList();
        members.forEach(this::callAfterFaults);
        time.pass(Duration.ofSeconds(1));
        long frames = world.node.bus().directFrames();
        time.pass(SILENCE);
        require(world.node.bus().directFrames() == frames, "frames of calls still flow");
        require(threads.stuck() == 0, "a thread is still blocked");
        calls.forEach(call -> broken.addAll(call.judge(isMild)));
        calls.forEach(call -> outcomes.add(call.outcome() + (call.wasRepeated() ? " after a repeat" : "")));
        members.forEach(peer -> judgePresence(peer, members));
        for (SimulatedPeer peer : world.peers) {
            require(!isMild || peer.refusals.isEmpty(), peer.name + " has refused " + peer.refusals);
            long begin = time.nanos();
            peer.stop();
            require(time.nanos() - begin < Duration.ofSeconds(1).toNanos(), peer.name + " still holds a call");
            peer.faults.forEach(fault -> broken.add(peer.name + " " + fault));
        }
    }

    private void callAfterFaults(SimulatedPeer peer) {
        SimulatedCall call = call(
                peer,
                new SimulatedCall.Plan(
                        SimulatedCall.Form.REQUEST, 10, 1, 10, Duration.ZERO, false, false, Optional.empty()));
        time.pass(Duration.ofSeconds(1));
        require(call.outcome().equals("answer"), peer.name + " gets " + call.outcome() + " after the faults");
    }

    private void judgePresence(SimulatedPeer peer, List<SimulatedPeer> members) {
        List<String> told = views.getOrDefault(peer.process(), Map.of()).values().stream()
                .map(instance -> instance.endpoint().toString())
                .sorted()
                .toList();
        List<String> present = members.stream()
                .map(member -> member.endpoint().toString())
                .sorted()
                .toList();
        require(told.equals(present), peer.name + " takes " + told + " for present, not " + present);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
