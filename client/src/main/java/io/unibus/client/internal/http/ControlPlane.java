package io.unibus.client.internal.http;

import io.unibus.client.internal.runtime.CheckedClock;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import java.net.URI;
import java.util.List;
import java.util.Set;

/** The routes of the nodes that a connected client reads. Each call waits for its answer. Thread-safe. */
public interface ControlPlane {
    List<BusNode> nodes();

    /** Returns the clock that signs the requests, and that their answers check. */
    CheckedClock clock();

    /** Returns {@link #clock}, after a request if it has jumped since the last one. */
    default CheckedClock settledClock() {
        if (!clock().isSettled()) {
            nodes(); // any request sets the clock
        }
        return clock();
    }

    /** Takes the URLs that {@link #nodes} has just listed. They are tried when the first node does not answer or cannot decide. */
    void learn(List<URI> urls);

    /** Returns the URLs of the nodes in the order in which they are tried. */
    List<URI> urls();

    /** Asks the nodes whether they are ready, and returns whether one is. That one is tried first from now on. */
    boolean preferReady();

    /** Returns the number of the newest generation that a node has told; 0 if none has told of a restore. */
    long generation();

    /** Sets the one listener that is called when {@link #generation} has changed. It must not block. */
    void onNewGeneration(Runnable listener);

    /** Asks those nodes of the user for their generation that are not in a list, and waits a short time. */
    void askUnlisted(List<URI> listed);

    List<MemberRoom> roomsOf(Endpoint member);

    /** Returns the entries of a member's list that concern these rooms. */
    List<MemberRoom> roomsOf(Endpoint member, Set<RoomId> rooms);

    Room room(RoomId room);

    List<Member> members(RoomId room);

    RoomLinks links(RoomId room, long from);

    /** Returns a page of at most {@code limit} frames after a position. */
    HistoryPage history(RoomId room, long after, int limit);

    /** Returns the storage of a queue, without a request. */
    QueueStorage queue(RoomId room, ClientRuntime runtime);

    /** Returns the storage of a room's files, without a request. */
    HttpFileStorage files(RoomId room);
}
