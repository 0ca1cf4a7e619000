package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The jobs and the handlers of a {@link FakeQueue}. Thread-safe. */
final class FakeBacklog {
    /** A longer chain of jobs that submit each other is taken for an endless one. */
    private static final int MAX_ROUNDS = 1_000;

    /** Takes the place of a time, which never passes here. */
    private static final int ATTEMPTS_OF_RETRY_FOR = 100;

    /** A key or a group, which counts only within its service. */
    private record Name(String service, String name) {}

    private final Map<String, Worker> workers = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final List<FakeEntry> entries = new ArrayList<>();

    @GuardedBy("this")
    private final Map<Name, FakeEntry> keys = new HashMap<>();

    ServiceHandle serve(ServiceOffer offer, JobHandler handler) {
        Worker worker = new Worker(offer, handler);
        if (workers.putIfAbsent(offer.name(), worker) != null) {
            throw new IllegalStateException("the service " + offer.name() + " has a handler already: close that first");
        }
        return worker;
    }

    /** Adds a job and returns it, or else returns the one that has its key or for which it is skipped. */
    synchronized FakeEntry add(FakeEntry entry) {
        JobRequest request = entry.request();
        Optional<Name> key = request.key().map(name -> new Name(request.service(), name));
        Optional<FakeEntry> holder =
                key.flatMap(this::holderOf).filter(earlier -> earlier.phase() != JobPhase.CANCELLED);
        Optional<FakeEntry> rival = request.ifBusy() == IfBusy.WAIT ? Optional.empty() : lastOpenInGroupOf(entry);
        if (holder.isPresent() || (rival.isPresent() && request.ifBusy() == IfBusy.SKIP)) {
            return holder.or(() -> rival).orElseThrow();
        }
        rival.ifPresent(old -> old.offerPlaceTo(entry));
        entries.add(entry);
        if (key.isPresent()) {
            keys.put(key.get(), entry);
        }
        return entry;
    }

    private synchronized Optional<FakeEntry> holderOf(Name key) {
        return Optional.ofNullable(keys.get(key));
    }

    private synchronized Optional<FakeEntry> lastOpenInGroupOf(FakeEntry entry) {
        return entries.stream()
                .filter(other -> other.isOpen() && groupOf(other).equals(groupOf(entry)))
                .reduce((older, younger) -> younger);
    }

    private static Optional<Name> groupOf(FakeEntry entry) {
        return entry.request().group().map(name -> new Name(entry.request().service(), name));
    }

    /** Returns the jobs that were not replaced, in the order of their submission. */
    synchronized List<FakeEntry> entries() {
        return entries.stream().filter(entry -> entry.latest().equals(entry)).toList();
    }

    synchronized Optional<FakeEntry> find(String id) {
        return entries.stream().filter(entry -> entry.job().id().equals(id)).findFirst();
    }

    /** Runs the jobs until a round has changed nothing. */
    void runOpen() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            long before = progress();
            runRound();
            if (progress() == before) {
                return;
            }
        }
        throw new IllegalStateException("the handlers still submit jobs after " + MAX_ROUNDS
                + " rounds, since delays take no time in a FakeQueue: let the test end that chain");
    }

    private synchronized long progress() {
        return entries.stream().mapToLong(FakeEntry::changes).sum();
    }

    private void runRound() {
        Map<String, JobHandler> handlers = new HashMap<>();
        workers.forEach((service, worker) -> handlers.put(service, worker.handler));
        Set<Name> busy = new HashSet<>();
        for (FakeEntry entry : entries()) {
            Worker worker = workers.get(entry.request().service());
            if (worker != null && groupOf(entry).filter(busy::contains).isEmpty()) {
                entry.run(handlers, worker.attemptsOf(entry.request()));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new CallException(CallException.CANCELLED, "the thread that runs the jobs was interrupted");
            }
            if (entry.isOpen()) {
                groupOf(entry).ifPresent(busy::add);
            }
        }
    }

    private final class Worker implements ServiceHandle {
        private final ServiceOffer offer;
        private final JobHandler handler;

        Worker(ServiceOffer offer, JobHandler handler) {
            this.offer = offer;
            this.handler = handler;
        }

        int attemptsOf(JobRequest request) {
            int usual = offer.retryFor().isPresent() ? ATTEMPTS_OF_RETRY_FOR : request.attempts();
            return request.hasChosenAttempts()
                    ? request.attempts()
                    : offer.attempts().orElse(usual);
        }

        /** Returns without a wait, since handlers run only within a call of the test. */
        @Override
        public boolean awaitIdle(Duration limit) {
            return entries().stream()
                    .noneMatch(entry -> entry.phase() == JobPhase.RUNNING
                            && entry.request().service().equals(offer.name()));
        }

        @Override
        public void setConcurrency(int handlers) {
            offer.concurrency(handlers); // checks the number
        }

        @Override
        public void close() {
            workers.remove(offer.name(), this);
        }
    }
}
