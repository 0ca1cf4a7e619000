package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores rooms with their members, sealed keys and links, and the users of the allowlist. Thread-safe; the caller who
 * opened it closes it.
 *
 * <p><b>Atomicity.</b> Every write happens completely or not at all, whatever process or machine dies meanwhile; no
 * reader sees half of one. <b>Durability.</b> A write that returned survives a loss of power, and in a cluster the loss
 * of a minority of the nodes. <b>Order.</b> A read that begins after a write returned sees that write, unless the
 * implementation documents a bounded staleness for reads; a {@link #commit} that is based on stale state is still
 * refused. <b>Times</b> are stored in milliseconds.
 *
 * <p><b>Not guaranteed:</b> reads of different records are not taken at the same moment. A {@link RoomState}, however,
 * has a room and its members at one revision.
 *
 * <p><b>Blocking.</b> Methods may block for as long as the operation timeout.
 *
 * <p>Every method may throw a {@link StoreException}: {@link StoreUnavailableException} when nothing was written and a
 * later attempt may succeed, {@link OutcomeUnknownException} when a write may or may not have happened, {@link
 * StoreUnusableException} when someone must repair the store first.
 */
public interface Store extends UserStore {
    /** The largest number of bytes of links in one page, unless the first link alone has more. */
    int LINK_PAGE_BYTES = 1 << 20;

    Optional<RoomState> findRoom(RoomId room);

    /**
     * Creates a room, together with its first link if it has a chain. Refused with {@link Rejection.RoomExists}, also
     * when the id is that of a deleted room, or with {@link Rejection.SubjectTaken}.
     */
    Outcome<RoomState> createRoom(NewRoom room);

    /**
     * Commits a change, together with its link if it has one, by compare-and-set: only if the room is still at the
     * revision of {@link RoomChange#before}. Of several changes that are based on the same revision, exactly one is
     * committed.
     *
     * @return the room after the change, or empty when another change came first and nothing was written
     */
    Optional<RoomState> commit(RoomChange change);

    /**
     * Deletes a room with its members, sealed keys and links, if it is still at this revision. Its subject becomes
     * free; its id is never used again.
     *
     * @return whether this call deleted the room; if not, another change came first and nothing was written
     */
    boolean deleteRoom(RoomState room, Instant at);

    /** Returns whether a room with this id existed and was deleted. */
    boolean isDeleted(RoomId room);

    /** Returns the key of one epoch, sealed to one endpoint, whether or not that endpoint is still a member. */
    Optional<RoomKey> findKey(RoomId room, Epoch epoch, Endpoint endpoint);

    /**
     * Returns consecutive links of a room's chain, including those of every commit that returned before this call.
     * Links never change. They are returned as they were committed: the store verifies neither rules nor signatures.
     *
     * @param from the number of the first link, from 1
     * @param limit the largest number of links, at least 1; the page ends earlier when it has {@link #LINK_PAGE_BYTES}
     * @return at least one link if there are any from that number on; empty for a room without a chain and for an
     *     unknown room
     */
    List<RoomLink> links(RoomId room, long from, int limit);

    /** Returns the rooms that an endpoint is a member of, ordered by room id; empty for an unknown endpoint. */
    List<MemberRoom> roomsOf(Endpoint endpoint);

    /** Returns a page of {@link #roomsOf(Endpoint)}. */
    List<MemberRoom> roomsOf(Endpoint endpoint, PageRequest<RoomId> page);

    /** Returns the size of {@link #roomsOf(Endpoint)}, without reading a room. */
    long countRoomsOf(Endpoint endpoint);

    /** Returns the rights of an endpoint in those of its rooms that have a table of rights. */
    Map<RoomId, MemberRights> rightsOf(Endpoint endpoint);

    /** Returns a page of all rooms, ordered by room id. */
    List<Room> rooms(PageRequest<RoomId> page);

    /** Returns the rooms whose history has a stream of its own, queues included, ordered by room id. */
    List<Room> roomsWithStreams();

    /** Returns whether any room has a {@link RoomState#shard}. */
    boolean hasSharedHistories();

    /** Returns the numbers of users and rooms. */
    RecordCounts counts();

    /** Returns the last import as far as it is known now. Never waits, and is current once a user of that import was read. */
    default LastImport lastImport() {
        return LastImport.NONE;
    }

    /**
     * Notifies a listener of endpoints whose access may have changed, whichever store or process made the change, soon
     * after the change can be read here. Listeners are never removed; they end with the store.
     */
    void addListener(AccessListener listener);

    /**
     * Reports each change after a position to a listener, whichever store or process made the change, soon after it can
     * be read here: in order, and once in each process. With {@link ChangePosition#NONE}, only later changes are
     * reported; {@link ChangeListener#startsAfter} says from which revision on. Listeners are never removed; they end
     * with the store.
     *
     * <p><b>Not guaranteed:</b> every intermediate change. An implementation may only be able to compare two states,
     * for example after changes that were made while this process had no store open; see the implementations.
     *
     * @param after the position that {@code listener} reached in its last run; sources of other stores are ignored
     */
    void addChangeListener(ChangeListener listener, ChangePosition after);

    /**
     * Makes a durable write without content, and returns when it is as safe as any other. A read that begins afterwards
     * sees every write that returned before this call, through whichever store.
     */
    void confirmWritable();

    /**
     * Returns when {@link #findRoom} sees every change that returned before this call, through whichever store. A store whose
     * reads are never stale has nothing to do.
     */
    default void refreshRooms() {}
}
