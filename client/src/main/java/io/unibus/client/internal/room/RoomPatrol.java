package io.unibus.client.internal.room;

import io.unibus.client.ClientException;
import io.unibus.client.internal.bus.NodeFinder;
import io.unibus.client.internal.call.RoomCalls;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Looks every half minute for what no hint has told: the nodes, the list of rooms, joiners, the chains of rooms that are in use, and
 * the ends of some histories, whose last frame the bus may have failed to deliver. Its cost does not grow with the number of
 * idle rooms. Thread-safe.
 */
final class RoomPatrol {
    static final Duration INTERVAL = Duration.ofSeconds(30);

    /** The number of idle histories with subscribers that one round checks, in turn. All are checked when the nodes change. */
    private static final int IDLE_HISTORIES = 4;

    private final NodeFinder nodes;
    private final RoomDirectory directory;
    private final AdmissionTask admission;
    private final ClientParts client;
    private final SerialTask round;
    private int turn;

    RoomPatrol(NodeFinder nodes, RoomDirectory directory, AdmissionTask admission, ClientParts client) {
        this.admission = admission;
        this.nodes = nodes;
        this.directory = directory;
        this.client = client;
        this.round = new SerialTask(client.runtime(), ClientRuntime.Work.REQUESTS, this::look, client.onFatal());
    }

    /** Schedules the rounds, which end with the runtime. */
    void start() {
        client.runtime().schedule(INTERVAL, () -> {
            client.session().checkLink();
            round.request();
            start();
        });
    }

    private void look() {
        boolean haveNodesChanged;
        try {
            haveNodesChanged = nodes.fetch();
        } catch (ClientException e) {
            ClientLog.debug("cannot refresh the rooms yet: {0}", e.getMessage());
            return;
        }
        directory.requestUpdate();
        admission.request();
        List<RoomLane> idle = new ArrayList<>();
        for (JoinedRoom room : directory.rooms()) {
            RoomLane lane = room.messages();
            if (lane.takeUse()
                    || room.callsIfBegun().filter(RoomCalls::hasChannels).isPresent()) {
                room.refresh();
                lane.input().checkEnd();
            } else if (room.ref().policy().history().isPresent()
                    && !lane.dispatcher().subscribers().isEmpty()) {
                idle.add(lane);
            }
        }
        for (int i = Math.min(idle.size(), haveNodesChanged ? idle.size() : IDLE_HISTORIES); i > 0; i--) {
            turn = (turn + 1) % idle.size();
            idle.get(turn).input().checkEnd();
        }
        nodes.lookForRestored();
    }
}
