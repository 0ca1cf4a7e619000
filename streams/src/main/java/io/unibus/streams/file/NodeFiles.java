package io.unibus.streams.file;

import io.unibus.protocol.Endpoint;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Serves the files of rooms to members, and frees them. Thread-safe; started once, closed by whoever started it. */
public final class NodeFiles implements AutoCloseable {
    private final FileStreams storage;
    private final FileIndex index;
    private final FileBudget budget;
    private final FileKeeper keeper;
    private final NodeClock clock;
    private final BooleanSupplier isMigrating;

    /** @param diskBytes returns the disk space that the histories and the control plane leave for all files */
    public NodeFiles(
            Store store,
            FileStreams storage,
            FileIndex index,
            FileLimits limits,
            LongSupplier diskBytes,
            FileCluster cluster,
            BooleanSupplier isMigrating,
            KeeperServices keepers,
            NodeClock clock) {
        this.storage = storage;
        this.index = index;
        this.clock = clock;
        this.isMigrating = isMigrating;
        this.budget = new FileBudget(storage, index, limits, diskBytes, cluster);
        this.keeper = new FileKeeper(store, storage, index, cluster, keepers, clock);
    }

    public void start() {
        keeper.start();
    }

    /** @throws FilesUnavailableException when the request cannot be answered now */
    public <T> T serve(RoomState room, Endpoint member, Function<MemberFiles, T> request) {
        try {
            T answer = request.apply(new MemberFiles(
                    storage,
                    index,
                    budget,
                    keeper::freeSoon,
                    room.room(),
                    room.member(member).orElseThrow(),
                    room.rightsOf(member),
                    clock.instant()));
            if (isMigrating.getAsBoolean()) { // afterwards, so that the last copy has every change that was confirmed
                throw new FilesUnavailableException("this node is moving to a cluster");
            }
            return answer;
        } catch (StreamUnavailableException e) {
            throw new FilesUnavailableException(e);
        }
    }

    @Override
    public void close() {
        keeper.close();
    }
}
