package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerService;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberRights;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Finds the records with contents. It keeps some frames in memory, and fetches others together with those that will
 * probably be needed next. Thread-safe; closed by its queue.
 */
public final class FrameCache implements LedgerObserver {
    /** The size of a request after which no further frame is added. It is also assumed of a frame that is not pinned. */
    private static final int FETCH_BYTES = 512 << 10;

    /** The number of waiting jobs whose frames may be fetched ahead. */
    private static final int LOOKAHEAD = 1_024;

    private static final int BACKLOG_BYTES = 12 << 20;

    /** A record, the member that has signed it, and its rights at that time, which a false checkpoint cannot widen. The time is that of its frame. */
    public record SignedRecord(
            QueueRecord record, Endpoint sender, MemberRights rights, long time, Optional<RecordNote> note) {
        public static SignedRecord of(QueueBatch batch, int index, QueueMembers members) {
            Endpoint sender = batch.writer().sender();
            return new SignedRecord(
                    batch.records().get(index),
                    sender,
                    members.rightsOf(sender, batch.link()),
                    batch.time(),
                    RecordNote.after(batch.records(), index));
        }

        /** Finds a record by its id, which comes from signed bytes. So a node cannot show another one at its position. */
        public static Optional<SignedRecord> find(QueueBatch batch, RecordRef wanted, QueueMembers members) {
            int index = batch.ids().indexOf(wanted.id());
            return index < 0 ? Optional.empty() : Optional.of(of(batch, index, members));
        }
    }

    /** @param next gives the positions that will probably be needed after it, with the ledger's monitor */
    private record Request(
            RecordRef wanted, Supplier<Stream<Long>> next, CompletableFuture<Optional<SignedRecord>> result) {}

    private final QueueHost host;
    private final LiveLedger live;
    private final QueueFrameOpener frames;
    private final SerialTask task;

    @GuardedBy("live")
    private final CachedBatches cached = new CachedBatches(BACKLOG_BYTES);

    @GuardedBy("live")
    private final List<Request> requests = new ArrayList<>();

    private volatile boolean hasFailed;

    public FrameCache(QueueHost host, LiveLedger live, QueueFrameOpener frames) {
        this.host = host;
        this.live = live;
        this.frames = frames;
        this.task = host.task(this::fetchAll);
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        counted.ifPresent(batch -> keep(frame, batch));
        synchronized (live) {
            if (effect.cut().isPresent()) {
                cached.dropUnpinned(live.state().space());
            }
        }
    }

    private void keep(StoredFrame frame, QueueBatch batch) {
        synchronized (live) {
            cached.add(frame, batch, live.state().space());
        }
    }

    /** Returns a record; empty when the node does not have it. Tries until a node answers, or the result is cancelled. */
    public CompletableFuture<Optional<SignedRecord>> read(RecordRef wanted) {
        return read(wanted, Stream::empty);
    }

    /**
     * Reads a record of a job that is replayed, and so fetches its later steps, results and signals too. A large family's results are
     * left to their readers, which ask for many at once.
     */
    public CompletableFuture<Optional<SignedRecord>> readReplayed(LedgerJob job, RecordRef wanted) {
        return read(
                wanted,
                () -> (job.flow().children().size() > LOOKAHEAD
                                ? job.steps().stream().map(LedgerJob.Step::value)
                                : job.records())
                        .map(RecordRef::position)
                        .filter(position -> position > wanted.position())
                        .sorted());
    }

    /** Reads the record of a job that this client has taken, and so fetches those of the next jobs too. */
    public CompletableFuture<Optional<SignedRecord>> readTaken(JobSource job) {
        return read(job.record(), () -> positionsAfter(job));
    }

    private CompletableFuture<Optional<SignedRecord>> read(RecordRef wanted, Supplier<Stream<Long>> next) {
        synchronized (live) {
            live.requireOpen();
            Optional<SignedRecord> found = cached.find(wanted.position()).flatMap(batch -> find(batch, wanted));
            if (found.isPresent()) {
                return CompletableFuture.completedFuture(found);
            }
            Request request = new Request(wanted, next, new CompletableFuture<>());
            requests.add(request);
            task.request();
            return request.result();
        }
    }

    private Optional<SignedRecord> find(QueueBatch batch, RecordRef wanted) {
        return SignedRecord.find(batch, wanted, frames.members());
    }

    /** Returns a batch that is in memory. After a restore, it may be one of the former log. */
    public Optional<QueueBatch> inMemory(long position) {
        synchronized (live) {
            return cached.find(position);
        }
    }

    /** Returns whether frames are being downloaded. */
    public boolean isReading() {
        return task.isRunning() && !hasFailed;
    }

    private void fetchAll() {
        for (Set<Long> positions = nextPositions(); !positions.isEmpty(); positions = nextPositions()) {
            try {
                fetch(positions);
                hasFailed = false;
            } catch (ClientException e) {
                hasFailed = true;
                throw e;
            }
        }
    }

    private void fetch(Set<Long> positions) {
        Map<Long, QueueBatch> batches = new HashMap<>();
        for (StoredFrame frame : host.storage().frames(List.copyOf(positions))) {
            frames.batchOf(frame.bytes(), host.runtime().nanoTime()).ifPresent(batch -> {
                batches.put(frame.position(), batch);
                keep(frame, batch);
            });
        }
        for (Request request : take(one -> positions.contains(one.wanted().position()))) {
            request.result()
                    .complete(Optional.ofNullable(batches.get(request.wanted().position()))
                            .flatMap(batch -> find(batch, request.wanted())));
        }
    }

    private List<Request> take(Predicate<Request> kind) {
        List<Request> taken = new ArrayList<>();
        synchronized (live) {
            requests.removeIf(request -> kind.test(request) && taken.add(request));
        }
        return taken;
    }

    private Set<Long> nextPositions() {
        synchronized (live) {
            requests.removeIf(request -> request.result().isDone());
            List<Long> wanted = new ArrayList<>();
            requests.forEach(request -> wanted.add(request.wanted().position()));
            CachedBatches present = cached;
            requests.stream()
                    .limit(1)
                    .flatMap(first -> first.next().get())
                    .filter(position -> !present.contains(position))
                    .forEach(wanted::add);
            Set<Long> positions = new TreeSet<>();
            long bytes = 0;
            for (long position : wanted) {
                if (bytes < FETCH_BYTES && positions.size() < QueueStorage.MAX_FRAMES && positions.add(position)) {
                    int charge = live.state().space().chargeOf(position);
                    bytes += charge == 0 ? FETCH_BYTES : charge;
                }
            }
            return positions;
        }
    }

    private Stream<Long> positionsAfter(JobSource job) {
        LedgerService service = live.state().services().get(job.terms().service());
        return service == null
                ? Stream.empty()
                : StreamSupport.stream(service.readyOf(job.submitter()).spliterator(), false)
                        .limit(LOOKAHEAD)
                        .map(next -> next.source().record().position());
    }

    /** Fails those who wait. Call it after the ledger was closed. */
    public void close(ClientException reason) {
        take(any -> true).forEach(request -> request.result().completeExceptionally(reason));
    }
}
