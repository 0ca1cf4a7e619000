package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Appends to {@link HistoryRooms} as a bare NATS client, and checks each receipt. Not thread-safe. The creator closes it. */
final class HistoryWriter implements AutoCloseable {
    static final int IN_FLIGHT = 64;

    private static final String MESSAGE_ID = "Nats-Msg-Id";

    /** The time without any receipt after which messages are sent again. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final HistoryRooms rooms;
    private final URI node;
    private final Connection bus;
    private final Subscription receipts;

    /** The messages without a receipt, by the subject of that and their id. */
    private final Map<String, Sent> pending = new LinkedHashMap<>();

    private record Sent(int room, long position) {}

    private HistoryWriter(HistoryRooms rooms, URI node, Connection bus) {
        this.rooms = rooms;
        this.node = node;
        this.bus = bus;
        this.receipts = bus.subscribe("_L.*");
    }

    static HistoryWriter connect(HistoryRooms rooms, RunningBus nodes) throws IOException, InterruptedException {
        return new HistoryWriter(rooms, nodes.url(), Nats.connect(nodes.bus().toString()));
    }

    /** Appends a message for each of these numbers of rooms, and waits until all are stored. */
    void append(IntStream numbers) throws IOException, InterruptedException {
        for (int room : numbers.toArray()) {
            awaitFewerThan(IN_FLIGHT);
            Sent sent = new Sent(room, rooms.takePosition(room));
            pending.put("_L." + HistoryRooms.id(room) + " " + sent.position(), sent);
            publish(sent);
        }
        awaitFewerThan(1);
    }

    private void publish(Sent sent) {
        bus.publish(
                "_W." + HistoryRooms.id(sent.room()),
                new Headers().put(MESSAGE_ID, Long.toString(sent.position())),
                rooms.message(sent.room(), sent.position()));
    }

    private void awaitFewerThan(int count) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (pending.size() >= count) {
            if (System.nanoTime() - begin > HistoryRooms.LIMIT.toNanos()) {
                throw new IOException("these messages were not stored: " + pending.values());
            }
            Message receipt = receipts.nextMessage(SILENCE);
            if (receipt == null) {
                dropStored();
                pending.values().forEach(this::publish);
            } else {
                accept(receipt);
            }
        }
    }

    private void accept(Message receipt) throws IOException {
        String id = receipt.getHeaders().getFirst(MESSAGE_ID);
        String position = receipt.getHeaders().getLast("Nats-Sequence");
        if (id == null || !id.equals(position)) {
            throw new IOException("message " + id + " on " + receipt.getSubject() + " has got position " + position);
        }
        pending.remove(receipt.getSubject() + " " + id);
    }

    /** Stops waiting for the messages that were stored without a receipt, since a repetition brings none. */
    private void dropStored() throws IOException, InterruptedException {
        for (Iterator<Sent> each = pending.values().iterator(); each.hasNext(); ) {
            Sent sent = each.next();
            if (!rooms.isStored(node, sent.room(), sent.position())) {
                return; // asking for the others could take a time-out each
            }
            each.remove();
        }
    }

    @Override
    public void close() {
        UninterruptedStep.run(bus::close);
    }
}
