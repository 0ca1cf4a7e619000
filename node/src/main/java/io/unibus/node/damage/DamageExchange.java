package io.unibus.node.damage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.DaemonWorker;
import io.unibus.store.thread.PeriodicService;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this node's damage each second, collects that of the others, and answers {@link DiskRequest}s. It needs no quorum.
 * Thread-safe; closed by whoever started it.
 */
final class DamageExchange implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DamageExchange.class);
    private static final String REPORTS = "unibus.disk.report";
    private static final String TO_ALL = "unibus.disk.tell";
    private static final Duration PROGRESS_PAUSE = Duration.ofMillis(200);
    private static final Duration CONFERENCE = Duration.ofSeconds(4);

    /** A check of the whole disk must leave threads to the checks that starts and repairs wait for. */
    private static final int CHECKS_AT_ONCE = 4;

    /** Answers a request. Only a check may take long. */
    interface Responder {
        DiskReport answer(DiskRequest request, CheckProgress progress) throws InterruptedException;
    }

    private final String ownName;
    private final ConnectionSource control;
    private final KnownDamage known;
    private final Supplier<List<DamagedReplica>> own;
    private final Responder responder;
    private final PeriodicService timer = new PeriodicService("disk-reports", log);
    private final DaemonWorker checks = new DaemonWorker("disk-requests");
    private final Set<Runnable> progressSigns = ConcurrentHashMap.newKeySet();

    @GuardedBy("this")
    private @Nullable Connection subscribed;

    DamageExchange(
            String ownName,
            ConnectionSource control,
            KnownDamage known,
            Supplier<List<DamagedReplica>> own,
            Responder responder) {
        this.ownName = ownName;
        this.control = control;
        this.known = known;
        this.own = own;
        this.responder = responder;
    }

    void start() {
        checks.setCorePoolSize(CHECKS_AT_ONCE);
        announce();
        timer.repeat("the damage", Duration.ofSeconds(1), this::announce);
        timer.repeat("the progress", PROGRESS_PAUSE, () -> progressSigns.forEach(Runnable::run));
    }

    /** Notes and publishes the present damage of this node. */
    synchronized void announce() {
        List<DamagedReplica> replicas = own.get();
        known.put(ownName, replicas);
        try {
            Connection connection = control.connection();
            if (!connection.equals(subscribed)) { // after a reconnect, the client library renews subscriptions itself
                Dispatcher dispatcher = connection.createDispatcher();
                dispatcher.subscribe(REPORTS, this::heard);
                dispatcher.subscribe(DiskRequest.subjectOf(ownName), this::asked);
                dispatcher.subscribe(TO_ALL, this::asked);
                subscribed = connection;
            }
            publishOwn(replicas, connection);
        } catch (StoreException | IllegalStateException | IllegalArgumentException e) {
            log.debug("the state of the disk was not published", e);
        }
    }

    private void publishOwn(List<DamagedReplica> replicas, Connection connection) {
        connection.publish(
                REPORTS, JsonWriter.object(new DiskReport(ownName, replicas, List.of(), 0, false)::writeFields));
    }

    /** Exchanges reports over the server of the join, long enough for another node to move on to its real one. */
    void confer(Connection meeting) throws InterruptedException {
        meeting.createDispatcher().subscribe(REPORTS, this::heard);
        for (Deadline end = Deadline.in(CONFERENCE, System::nanoTime); !end.hasPassed(); ) {
            publishOwn(own.get(), meeting);
            Thread.sleep(PROGRESS_PAUSE.toMillis());
        }
    }

    /** Sends a request to all nodes, and wants no answer. */
    void tellAll(DiskRequest request) {
        publish(TO_ALL, request.toJson());
    }

    private void heard(Message message) {
        try {
            DiskReport report = DiskReport.parse(JsonObject.parse(message.getData()));
            if (!report.node().equals(ownName)) {
                known.put(report.node(), report.replicas());
            }
        } catch (IllegalArgumentException | DateTimeException e) {
            log.debug("a report about a disk is not understood", e);
        }
    }

    private void asked(Message message) {
        try {
            DiskRequest request = DiskRequest.parse(message.getData());
            if (request.action() != DiskRequest.Action.CHECK) {
                answer(message, request, CheckProgress.NONE);
                return;
            }
            AtomicLong read = new AtomicLong();
            AtomicLong all = new AtomicLong();
            Runnable sign = () -> publish(message.getReplyTo(), DiskRequest.progressReply(read.get(), all.get()));
            progressSigns.add(sign);
            checks.execute(() -> {
                try {
                    answer(message, request, (done, total) -> {
                        all.set(total);
                        read.set(done);
                    });
                } finally {
                    progressSigns.remove(sign);
                }
            });
        } catch (IllegalArgumentException e) {
            log.debug("a request about the disk is not understood", e);
        }
    }

    private void answer(Message message, DiskRequest request, CheckProgress progress) {
        try {
            publish(message.getReplyTo(), JsonWriter.object(responder.answer(request, progress)::writeFields));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void publish(@Nullable String subject, byte[] body) {
        try {
            if (subject != null) {
                control.connection().publish(subject, body);
            }
        } catch (StoreException | IllegalStateException | IllegalArgumentException e) {
            log.debug("a message about the disk was not sent", e);
        }
    }

    @Override
    public void close() {
        timer.close();
        checks.end();
    }
}
