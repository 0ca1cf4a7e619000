package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Receipt;
import io.unibus.client.RoomRef;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tasks with a room each: a peer creates it, invites the next peer, gets an answer to a message, and deletes the room for good. */
final class TaskRoomTraffic implements PeerTraffic {
    private static final RoomPolicy POLICY =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(24), 1L << 20));
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final List<UnibusClient> clients;
    private final Set<RoomId> deleted = ConcurrentHashMap.newKeySet();

    TaskRoomTraffic(List<UnibusClient> clients) {
        this.clients = List.copyOf(clients);
    }

    @Override
    public void attempt(int peer, String text) throws InterruptedException {
        UnibusClient guest = clients.get((peer + 1) % clients.size());
        List<BusRoom> room = PeerWorkload.roomOf(List.of(clients.get(peer), guest), POLICY);
        RoomId id = room.get(0).id();
        BlockingQueue<String> heardByOwner = follow(room.get(0));
        BlockingQueue<String> heardByGuest = follow(room.get(1));
        for (int speaker = 0; speaker < room.size(); speaker++) {
            String message = text + " of member " + speaker;
            CompletableFuture<Receipt> receipt = room.get(speaker).publish(message);
            for (BlockingQueue<String> heard : List.of(heardByOwner, heardByGuest)) {
                assertThat(heard.poll(PeerWorkload.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .as("the next message in room %s, with the receipt %s", id, receipt)
                        .isEqualTo(message);
            }
        }
        Retries.change("the deletion of room " + id, "room-deleted", PeerWorkload.LIMIT, room.get(0)::delete);
        deleted.add(id);
    }

    private static BlockingQueue<String> follow(BusRoom room) {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        room.subscribe(From.beginning(), message -> heard.add(message.text()));
        return heard;
    }

    @Override
    public Duration pause() {
        return PAUSE;
    }

    @Override
    public String judge(UnibusClient latecomer) {
        clients.forEach(this::judgeRestored);
        return deleted.size() + " rooms of tasks";
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        assertThat(reader.listMyRooms())
                .map(RoomRef::roomId)
                .as("the rooms of %s", reader)
                .doesNotContainAnyElementsOf(deleted);
    }
}
