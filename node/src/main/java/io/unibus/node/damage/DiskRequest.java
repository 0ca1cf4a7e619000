package io.unibus.node.damage;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A question to one node about its disk, over the account of the control plane. While the node works on it, it sends its progress
 * five times a second.
 *
 * @param streams the streams that it is about; none for all
 */
public record DiskRequest(Action action, List<String> streams) {
    private static final Duration MAX_SILENCE = Duration.ofSeconds(10);
    private static final Duration QUICK_ANSWER = Duration.ofSeconds(3);

    /** A disk that gives no byte for this long hangs. */
    private static final Duration MAX_STANDSTILL = Duration.ofMinutes(10);

    public enum Action {
        /** Only returns what the node knows. */
        REPORT,
        CHECK,
        /** Checks soon, unless that was just done. */
        SUSPECT,
        /** Repairs the present damage, also without the automatic repair. */
        REPAIR,
        ACCEPT_LOSS,
        /** Begins no repair for a while, or else answers that it is repairing. */
        LEASE
    }

    public DiskRequest {
        streams = List.copyOf(streams);
    }

    public static DiskRequest of(Action action) {
        return new DiskRequest(action, List.of());
    }

    static DiskRequest check(Collection<String> streams) {
        return new DiskRequest(Action.CHECK, List.copyOf(streams));
    }

    static String subjectOf(String node) {
        return "unibus.disk.ask." + node.replaceAll("[^-_a-zA-Z0-9]", "_");
    }

    /** Asks the node to whose server a connection leads, as {@link #ask(Connection, String, Duration, CheckProgress)} does. */
    public Optional<DiskReport> ask(Connection control, CheckProgress progress)
            throws IOException, InterruptedException {
        return ask(control, control.getServerInfo().getServerName(), progress);
    }

    public Optional<DiskReport> ask(Connection control, String node, CheckProgress progress)
            throws IOException, InterruptedException {
        return ask(control, node, MAX_SILENCE, progress);
    }

    /**
     * Returns the answer of a node; empty if nobody takes the question.
     *
     * @throws IOException when the node falls silent, or makes no progress
     */
    Optional<DiskReport> ask(Connection control, String node, Duration maxSilence, CheckProgress progress)
            throws IOException, InterruptedException {
        try {
            Subscription replies = control.subscribe(control.createInbox());
            try {
                control.publish(subjectOf(node), replies.getSubject(), toJson());
                return await(replies, node, maxSilence, progress);
            } finally {
                replies.unsubscribe();
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IOException("node " + node + " cannot be asked: " + e.getMessage(), e);
        }
    }

    /** Asks nodes, and returns the first that is repairing or does not answer. */
    public Optional<String> busyAmong(Collection<String> nodes, ConnectionSource control) throws InterruptedException {
        for (String node : nodes) {
            try {
                if (ask(control.connection(), node, QUICK_ANSWER, CheckProgress.NONE)
                        .filter(DiskReport::isRepairing)
                        .isPresent()) {
                    return Optional.of(node);
                }
            } catch (IOException | StoreException e) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private static Optional<DiskReport> await(
            Subscription replies, String node, Duration maxSilence, CheckProgress progress)
            throws IOException, InterruptedException {
        long done = 0;
        for (Deadline end = Deadline.in(MAX_STANDSTILL, System::nanoTime); !end.hasPassed(); ) {
            Message reply = replies.nextMessage(maxSilence);
            if (reply == null) {
                throw new IOException("node " + node + " does not answer");
            }
            if (reply.isStatusMessage()) {
                return Optional.empty();
            }
            JsonObject json = JsonObject.parse(reply.getData());
            if (json.number("done").isEmpty()) {
                return Optional.of(DiskReport.parse(json));
            }
            if (json.requiredLong("done") > done) {
                done = json.requiredLong("done");
                end = Deadline.in(MAX_STANDSTILL, System::nanoTime);
            }
            progress.at(done, json.requiredLong("total"));
        }
        throw new IOException("the disk of node " + node + " hangs");
    }

    static byte[] progressReply(long done, long total) {
        return JsonWriter.object(json -> {
            json.field("done", done);
            json.field("total", total);
        });
    }

    byte[] toJson() {
        return JsonWriter.object(json -> {
            json.field(
                    "action",
                    (action == Action.LEASE ? Action.REPORT : action).name().toLowerCase(Locale.ROOT));
            json.field("lease", action == Action.LEASE);
            json.strings("streams", streams);
        });
    }

    static DiskRequest parse(byte[] bytes) {
        JsonObject json = JsonObject.parse(bytes);
        return new DiskRequest(
                json.bool("lease").orElse(false)
                        ? Action.LEASE
                        : Action.valueOf(json.requiredString("action").toUpperCase(Locale.ROOT)),
                json.strings("streams"));
    }
}
