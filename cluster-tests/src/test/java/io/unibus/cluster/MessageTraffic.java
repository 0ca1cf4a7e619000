package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.RawHistory;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Messages in a room with history. Each is stored once, in its sender's order, and all peers read them in one order. */
public final class MessageTraffic implements PeerTraffic {
    /** The messages that a peer has on their way at once. */
    private static final int BURST = 3;

    /** The time between further messages while a burst waits, so that some are published in each phase of a failover. */
    private static final Duration PAUSE_IN_OUTAGE = Duration.ofMillis(400);

    private static final int MAX_WAITING = 30;

    /** More than the 8 MiB after which a server replaces the Raft log of a stream by a snapshot. */
    private static final int FILL_BYTES = 9 << 20;

    private static final int LARGE_BYTES = 512 << 10;

    private record Speaker(BusRoom room, Queue<String> said, Queue<String> heard) {
        CompletableFuture<Receipt> say(String text) {
            return say(text, 0);
        }

        synchronized CompletableFuture<Receipt> say(String text, int padding) {
            said.add(text);
            return room.publish(text + " ".repeat(padding));
        }
    }

    private final List<Speaker> speakers;
    private List<String> storedIds = List.of();

    private MessageTraffic(List<Speaker> speakers) {
        this.speakers = speakers;
    }

    static MessageTraffic in(List<BusRoom> rooms) {
        List<Speaker> speakers = new ArrayList<>();
        for (BusRoom room : rooms) {
            Queue<String> heard = new ConcurrentLinkedQueue<>();
            room.subscribe(
                    speakers.size() % 2 == 0 ? From.beginning() : From.now(),
                    message -> heard.add(message.text().strip()));
            speakers.add(new Speaker(room, new ConcurrentLinkedQueue<>(), heard));
        }
        return new MessageTraffic(speakers);
    }

    @Override
    public void attempt(int peer, String text) throws Exception {
        Speaker speaker = speakers.get(peer);
        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            receipts.add(speaker.say(text + "." + i));
        }
        while (receipts.size() < MAX_WAITING && !isDoneSoon(receipts.get(0))) {
            receipts.add(speaker.say(text + "." + receipts.size()));
        }
        for (CompletableFuture<Receipt> receipt : receipts) {
            assertThat(receipt.get(PeerWorkload.LIMIT.toSeconds(), TimeUnit.SECONDS)
                            .isStored())
                    .isTrue();
        }
    }

    public String stream() {
        return "ROOM_" + speakers.get(0).room().id();
    }

    /**
     * Stores so much that a replica which is away will need a snapshot. Returns false if a message is not stored within
     * that time. The peer then goes on sending it, so {@link #judge} requires it too.
     */
    public boolean fill(String text, Duration patience) {
        for (int i = 0; i < FILL_BYTES / LARGE_BYTES; i++) {
            boolean isStored = speakers.get(0)
                    .say(text + "." + i, LARGE_BYTES)
                    .thenApply(Receipt::isStored)
                    .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (!isStored) {
                return false;
            }
        }
        return true;
    }

    private static boolean isDoneSoon(CompletableFuture<Receipt> receipt)
            throws ExecutionException, InterruptedException {
        try {
            receipt.get(PAUSE_IN_OUTAGE.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    @Override
    public String judge(UnibusClient latecomer) {
        RoomId room = speakers.get(0).room().id();
        List<String> stored = new ArrayList<>();
        try (MessageHistory history = latecomer.room(room).history(From.beginning())) {
            history.forEach(message -> stored.add(message.text().strip()));
        }
        storedIds = RawHistory.messageIds(latecomer.controlPlane(), room);
        assertThat(RawHistory.positions(latecomer.controlPlane(), room))
                .as("the positions, which have no gap")
                .isEqualTo(storedIds.size());
        assertThat(storedIds).doesNotHaveDuplicates();
        for (Speaker speaker : speakers) {
            assertThat(stored.stream()
                            .filter(Set.copyOf(speaker.said())::contains)
                            .toList())
                    .as("the stored messages of one peer")
                    .isEqualTo(List.copyOf(speaker.said()));
            Await.until(
                    "all messages to be heard",
                    PeerWorkload.LIMIT,
                    () -> speaker.heard().size() >= stored.size());
            assertThat(List.copyOf(speaker.heard()))
                    .as("the messages that one peer heard")
                    .isEqualTo(stored);
        }
        return stored.size() + " messages";
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        assertThat(RawHistory.messageIds(
                        reader.controlPlane(), speakers.get(0).room().id()))
                .isEqualTo(storedIds);
    }
}
