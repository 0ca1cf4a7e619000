package io.unibus.client.internal.job.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.job.HandlerRun;
import io.unibus.client.internal.job.LeaseClock;
import io.unibus.client.internal.presence.JobPresence;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.receive.HistoryFollower;
import io.unibus.client.internal.run.JobLabel;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.client.internal.runtime.TaskQueue;
import io.unibus.client.job.JobHandler;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The work of this client on the jobs of a room: chooses jobs, keeps their leases, and runs the handlers. Thread-safe. */
final class JobWorkers {
    /** The number of the oldest free jobs among which a worker chooses, beyond those that it can start. */
    private static final int CHOICE = 256;

    private final JobContext room;
    private final LeaseClock clock;
    private final HistoryFollower history;
    private final RecordStore records;
    private final JobResults results;

    @GuardedBy("itself")
    private final JobLedger ledger;

    private final SerialTask review;
    private final TaskQueue writes;

    @GuardedBy("ledger")
    private final Map<String, Service> services = new LinkedHashMap<>();

    @GuardedBy("ledger")
    private final Map<JobEntry, Attempt> attempts = new LinkedHashMap<>();

    @GuardedBy("ledger")
    private boolean isLeaving;

    private final class Service implements ServiceHandle {
        volatile ServiceOffer offer;
        final JobHandler handler;
        final JobPresence presence;

        Service(ServiceOffer offer, JobHandler handler, JobPresence presence) {
            this.offer = offer;
            this.handler = handler;
            this.presence = presence;
        }

        boolean takes(JobEntry job) {
            return offer.allows(job.origin().sender());
        }

        /** {@inheritDoc} Their outcomes are stored by then. */
        @Override
        public boolean awaitIdle(Duration limit) {
            return room.runtime().await(() -> hasNo(attempt -> attempt.isOf(this)), limit);
        }

        @Override
        public void setConcurrency(int handlers) {
            ServiceOffer resized = offer.concurrency(handlers);
            offer = resized;
            presence.resize(handlers);
            wake();
        }

        @Override
        public void close() {
            synchronized (ledger) {
                if (!services.remove(offer.name(), this)) {
                    return;
                }
            }
            presence.withdraw();
        }
    }

    /** An attempt lasts until its lease is over and its handler has returned. One without a service only ends its job. */
    private static final class Attempt {
        final JobEntry job;
        final JobLease lease;
        final Optional<Service> service;
        Optional<HandlerRun> run = Optional.empty();
        CompletableFuture<?> content = CompletableFuture.completedFuture(true);
        CompletableFuture<Boolean> settled = new CompletableFuture<>();

        Attempt(JobEntry job, JobLease lease, Optional<Service> service) {
            this.job = job;
            this.lease = lease;
            this.service = service;
        }

        boolean isOf(Service other) {
            return service.equals(Optional.of(other));
        }

        boolean takesPlace() {
            return run.isPresent() || lease.state() == JobLease.State.CLAIMING;
        }

        /** Returns the record of an outcome. Every failure is final. */
        JobRecord.Done recordOf(HandlerRun.Outcome outcome) {
            if (outcome instanceof HandlerRun.Threw error) {
                byte[] text = error.text().getBytes(StandardCharsets.UTF_8);
                return new JobRecord.Done(job.id(), lease.ticket(), Optional.of(error.code()), MessageType.TEXT, text);
            }
            QueueContent result = ((HandlerRun.Replied) outcome).result();
            return new JobRecord.Done(job.id(), lease.ticket(), Optional.empty(), result.type(), result.bytes());
        }

        void stop() {
            lease.giveUp();
            run.ifPresent(running -> running.cancel(ClaimedJob.lost()));
            content.cancel(false);
            settled.complete(true);
        }
    }

    private record Candidate(JobEntry job, long turnAt) {}

    JobWorkers(
            JobContext room,
            LeaseClock clock,
            HistoryFollower history,
            JobLedger ledger,
            RecordStore records,
            JobResults results) {
        this.room = room;
        this.clock = clock;
        this.history = history;
        this.ledger = ledger;
        this.records = records;
        this.results = results;
        this.review = new SerialTask(room.runtime(), ClientRuntime.Work.CALLS, this::review, room.onFailure());
        this.writes = new TaskQueue(room.runtime(), ClientRuntime.Work.CALLS, room.onFailure());
    }

    ServiceHandle add(ServiceOffer offer, JobHandler handler) {
        Service service = new Service(offer, handler, room.presence().get().announceJobs(offer));
        synchronized (ledger) {
            services.put(offer.name(), service);
        }
        wake();
        return service;
    }

    /** Schedules everything that the ledger or the clock demands. Never blocks. */
    void wake() {
        review.request();
    }

    private void review() {
        List<InstanceInfo> present = hasServices() ? room.presence().get().known() : List.of();
        synchronized (ledger) {
            long now = clock.now();
            List.copyOf(attempts.values()).forEach(attempt -> update(attempt, now));
            if (ledger.isCurrent() && !isLeaving) {
                OptionalLong since = history.liveSince();
                if (since.isPresent()) {
                    services.values().forEach(service -> fill(service, present, clock.at(since.getAsLong()), now));
                    endAbandoned(clock.at(since.getAsLong()), now);
                }
            }
            for (Attempt attempt : attempts.values()) {
                attempt.lease.takeDue(now).ifPresent(record -> writes.add(() -> write(attempt.lease, record)));
                if (clock.isDue(attempt.lease.wakeAt())) {
                    wake();
                }
            }
        }
    }

    @GuardedBy("ledger")
    private void update(Attempt attempt, long now) {
        attempt.lease.update(now, ledger.isCurrent());
        if (attempt.lease.state() == JobLease.State.HELD && attempt.run.isEmpty()) {
            start(attempt);
        } else if (attempt.lease.state() == JobLease.State.OVER) {
            attempt.stop();
            if (attempt.run.isEmpty()) {
                attempts.remove(attempt.job);
            }
        }
    }

    /** Claims as many jobs as a service has places for, first those whose turn came first. */
    @GuardedBy("ledger")
    private void fill(Service service, List<InstanceInfo> present, long listeningSince, long now) {
        long places = service.offer.concurrency()
                - attempts.values().stream()
                        .filter(attempt -> attempt.isOf(service) && attempt.takesPlace())
                        .count();
        if (places <= 0) {
            return;
        }
        List<RecordOrigin> claims = new ArrayList<>();
        for (JobEntry job : ledger.running()) {
            if (job.service.equals(service.offer.name()) && !attempts.containsKey(job)) {
                claims.add(job.latest());
            }
        }
        WorkerRanks ranks = new WorkerRanks(present, service.offer.name(), claims);
        List<Candidate> due = new ArrayList<>();
        int free = 0;
        for (JobEntry job : ledger.open(service.offer.name())) {
            if (service.takes(job) && !job.hasNoAttemptLeft() && !attempts.containsKey(job)) {
                long freeAt = job.freeAt(listeningSince);
                if (clock.isDue(freeAt + ranks.delay(job))) {
                    due.add(new Candidate(job, freeAt + ranks.delayAmongAll(job)));
                }
                if (freeAt <= now && ++free >= places + CHOICE) {
                    break;
                }
            }
        }
        due.stream()
                .sorted(Comparator.comparingLong(Candidate::turnAt))
                .limit(places)
                .toList()
                .forEach(candidate -> claim(candidate.job(), Optional.of(service), now));
    }

    /** Ends the jobs whose last worker is lost. Who waits for one does so too, since no worker may be left. */
    @GuardedBy("ledger")
    private void endAbandoned(long listeningSince, long now) {
        for (JobEntry job : ledger.running()) {
            Service service = services.get(job.service);
            boolean cares = (service != null && service.takes(job)) || results.isAwaited(job);
            if (cares
                    && job.hasNoAttemptLeft()
                    && !attempts.containsKey(job)
                    && clock.isDue(job.freeAt(listeningSince))) {
                claim(job, Optional.empty(), now);
            }
        }
    }

    @GuardedBy("ledger")
    private void claim(JobEntry job, Optional<Service> service, long now) {
        JobLease lease = new JobLease(job, room.signer().endpoint(), records.newTicket(), now);
        attempts.put(job, new Attempt(job, lease, service));
    }

    private void write(JobLease lease, JobRecord record) {
        var unused = records.write(record).whenComplete((read, failure) -> {
            synchronized (ledger) {
                lease.written(record, failure == null, clock.now());
            }
            wake();
        });
    }

    private void start(Attempt attempt) {
        if (attempt.service.isEmpty()) { // the history went back to a time at which the job had attempts left
            attempt.lease.giveUp();
            wake();
            return;
        }
        JobHandler handler = attempt.service.get().handler;
        boolean withDetails = attempt.service.get().offer.hasErrorDetails();
        HandlerRun run = new HandlerRun();
        RecordOrigin origin = attempt.job.origin();
        int number = attempt.job.attempts();
        CompletableFuture<Optional<JobRecord>> content = records.read(origin);
        attempt.run = Optional.of(run);
        attempt.content = content;
        attempt.settled = run.settled();
        var unused = content.exceptionally(failure -> Optional.empty())
                .thenAcceptAsync(
                        record -> finish(
                                attempt,
                                record.orElse(null) instanceof JobRecord.Job job
                                        ? run.run(
                                                handler,
                                                new ClaimedJob(origin, job, number, run),
                                                withDetails,
                                                room.onJobFailed())
                                        : Optional.empty()),
                        room.runtime().executor(ClientRuntime.Work.CALLS));
    }

    private void finish(Attempt attempt, Optional<HandlerRun.Outcome> outcome) {
        synchronized (ledger) {
            attempt.run = Optional.empty();
            outcome.map(attempt::recordOf)
                    .ifPresentOrElse(done -> attempt.lease.finish(done, clock.now()), attempt.lease::giveUp);
        }
        wake();
    }

    boolean hasServices() {
        synchronized (ledger) {
            return !services.isEmpty();
        }
    }

    /** Returns whether no handler runs, and all outcomes are stored. */
    boolean isIdle() {
        return hasNo(attempt -> attempt.service.isPresent());
    }

    private boolean hasNo(Predicate<Attempt> kind) {
        synchronized (ledger) {
            return attempts.values().stream().noneMatch(kind);
        }
    }

    /** Claims no further job. Those that were claimed go on. */
    void leave() {
        synchronized (ledger) {
            isLeaving = true;
        }
    }

    /** Interrupts all handlers. Their jobs go to other workers when their leases are over. */
    void close() {
        synchronized (ledger) {
            isLeaving = true;
            services.clear();
            for (Attempt attempt : attempts.values()) {
                if (attempt.lease.state() == JobLease.State.FINISHING) {
                    HandlerRun.warnOfUnstored(
                            new JobLabel(attempt.job.origin().id(), attempt.job.service, attempt.job.attempts()));
                }
                attempt.stop();
            }
        }
        wake();
    }
}
