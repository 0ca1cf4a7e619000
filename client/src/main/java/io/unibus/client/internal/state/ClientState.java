package io.unibus.client.internal.state;

/**
 * Everything that a client remembers.
 *
 * @param issued the records of the invitation strings that it has made
 * @param awaited the requirements of the strings that it has used
 * @param deleted the documents of {@link DeletedRooms}
 * @param replaced a document for each room whose subject now means another room
 * @param nodes the nodes of the bus that it has learned
 * @param names its own name on the bus
 * @param release frees it when the client has ended
 */
public record ClientState(
        ChainPins pins,
        RoomMemory memory,
        DocumentFolder issued,
        DocumentFolder awaited,
        DocumentFolder deleted,
        DocumentFolder replaced,
        DocumentFolder nodes,
        JoinedNames names,
        Runnable release) {
    /** Creates a state that keeps invitations and tombstones in memory only. */
    public ClientState(ChainPins pins, RoomMemory memory, Runnable release) {
        this(
                pins,
                memory,
                new MemoryFolder(),
                new MemoryFolder(),
                new MemoryFolder(),
                new MemoryFolder(),
                new MemoryFolder(),
                new JoinedNames(new MemoryFolder()),
                release);
    }
}
