package io.unibus.node.bus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.shared.SharedSubjects;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the stored messages that appear in the account {@code HISTORY} with those that reach the account of the peers, and
 * publishes the missing ones there. Thread-safe; finished by whoever started it.
 */
final class ReceiptRepair {
    private static final Logger log = LoggerFactory.getLogger(ReceiptRepair.class);

    /** Twice the messages by which the comparison can fall behind. */
    private static final int MAX_REMEMBERED = 2 * SubjectTap.MAX_PENDING_MESSAGES;

    private final Connection histories;
    private final Connection peers;
    private final String ownReceipts;
    private final SubjectTap stored;
    private final SubjectTap forwarded;

    @GuardedBy("this")
    private final Set<String> delivered = new LinkedHashSet<>();

    /** The number of stored messages that have either been forwarded, or never will be. Used by their thread alone. */
    private long settled;

    private ReceiptRepair(Connection histories, Connection peers, String ownReceipts) {
        this.histories = histories;
        this.peers = peers;
        this.ownReceipts = ownReceipts;
        this.stored = new SubjectTap(histories, this::compare);
        this.forwarded = new SubjectTap(peers, message -> noteDelivery(keyOf(message)));
    }

    /**
     * Starts a repair, and returns when it sees all further messages of this node's server.
     *
     * @throws IllegalStateException when the server does not answer
     */
    static ReceiptRepair start(Connection histories, Connection peers, String ownReceipts) {
        ReceiptRepair repair = new ReceiptRepair(histories, peers, ownReceipts);
        try {
            repair.forwarded.open(BusSubjects.ALL_LOGGED); // first, or a delivered message could look lost
            repair.stored.open(BusSubjects.ALL_LOGGED, ownReceipts + ">");
            return repair;
        } catch (IllegalStateException e) {
            repair.close();
            throw e;
        }
    }

    /** Returns false once one of its connections was closed. */
    boolean isActive() {
        return stored.isActive() && forwarded.isActive();
    }

    private void compare(Message message) {
        String key = keyOf(message);
        if (!isDelivered(key) && stored.taken() > settled) {
            settled = stored.taken() + stored.pending();
            try {
                forwarded.catchUp();
            } catch (IllegalStateException e) { // readers drop duplicates
                log.debug("stored messages are passed on without a comparison: {}", e.getMessage());
            }
        }
        try {
            if (noteDelivery(key)) {
                deliver(message);
            }
        } catch (IllegalStateException | IllegalArgumentException e) { // the server is gone, or the message too large
            log.debug("a stored message could not be passed on: {}", e.getMessage());
        }
    }

    private synchronized boolean isDelivered(String key) {
        return delivered.contains(key);
    }

    /** Notes a delivery, and returns whether it is the first. */
    private synchronized boolean noteDelivery(String key) {
        if (delivered.size() == MAX_REMEMBERED) {
            delivered.remove(delivered.iterator().next());
        }
        return delivered.add(key);
    }

    private void deliver(Message message) {
        Headers headers = new Headers(message.getHeaders());
        // With a member's headers for tracing, the server would publish on any subject in the name of this node.
        headers.remove(headers.keySet().stream()
                .filter(name -> name.toLowerCase(Locale.ROOT).startsWith("nats-trace-"))
                .toList());
        byte[] data = Objects.requireNonNullElse(message.getData(), new byte[0]);
        if (headers.serializedLength() + data.length <= SharedSubjects.PEER_PAYLOAD) {
            peers.publish(BusSubjects.logged(new RoomId(roomOf(message))), headers, data);
        } else { // the server's headers have made it too large for a connection to that account
            histories.publish(ownReceipts + roomOf(message), headers, data);
        }
    }

    private static String roomOf(Message message) {
        return message.getSubject().substring(message.getSubject().lastIndexOf('.') + 1);
    }

    private static String keyOf(Message message) {
        Headers headers = Objects.requireNonNullElseGet(message.getHeaders(), Headers::new);
        return roomOf(message) + ' ' + headers.getLast("Nats-Sequence") + ' ' + headers.getLast("Nats-Time-Stamp");
    }

    /**
     * Compares what the server has published so far, and ends.
     *
     * @throws IllegalStateException when the server does not answer; the repair has ended then too
     */
    void finish() {
        try {
            stored.catchUp();
        } finally {
            close();
        }
    }

    private void close() {
        stored.close();
        forwarded.close();
    }
}
