package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.JobStories;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.metrics.QueueGauges;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains a queue from its ledger and from the announcements of its workers. Thread-safe. */
public final class LedgerAdmin implements QueueAdmin {
    private final JobQueue queue;
    private final QueueLog log;
    private final QueueIdling idling;
    private final QueueViews views;
    private final RecentTakes takes;
    private final JobStories stories;

    public LedgerAdmin(
            JobQueue queue, QueueLog log, QueueIdling idling, QueueViews views, RecentTakes takes, JobStories stories) {
        this.queue = queue;
        this.log = log;
        this.idling = idling;
        this.views = views;
        this.takes = takes;
        this.stories = stories;
    }

    @Override
    public String growthAdvice() {
        return log.host().growthAdvice();
    }

    @Override
    public boolean hasUndos(String job) {
        BinaryId id = BinaryId.parse(job);
        return idling.atEnd(state -> state.job(id).filter(LedgerJob::hasUndos).isPresent());
    }

    @Override
    public List<String> managedServices() {
        JobControls controls = new JobControls(log);
        return idling.atEnd(state ->
                state.services().keySet().stream().filter(controls::manages).toList());
    }

    @Override
    public JobStories stories() {
        return stories;
    }

    @Override
    public Optional<StartObstacle> obstacleOf(String job) {
        BinaryId id = BinaryId.parse(job);
        if (idling.atEnd(state -> state.job(id)
                        .filter(one -> views.phaseOf(one) == JobPhase.WAITING || ObstacleRules.awaitsChildren(one)))
                .isEmpty()) {
            return Optional.empty();
        }
        return confirmed(
                (state, workers) -> state.job(id).flatMap(new ObstacleRules(log, workers, takes)::of),
                Optional::stream);
    }

    @Override
    public List<ServiceLoad> loads() {
        return confirmed(this::loadsOf, loads -> loads.stream().flatMap(load -> load.obstacle().stream()));
    }

    /** Looks twice before it blames free workers, since the ledger does not say how long ago a job was woken or retried. */
    private <T> T confirmed(
            BiFunction<LedgerState, PresentWorkers, T> query, Function<T, Stream<StartObstacle>> obstacles) {
        T first = look(query);
        if (obstacles.apply(first).noneMatch(obstacle -> obstacle.kind() == StartObstacle.Kind.NOT_TAKEN)) {
            return first;
        }
        log.host().runtime().await(() -> false, ObstacleRules.TAKE_TIME);
        return look(query);
    }

    private <T> T look(BiFunction<LedgerState, PresentWorkers, T> query) {
        PresentWorkers workers =
                log.host().calls().survey().map(PresentWorkers::of).orElse(PresentWorkers.UNKNOWN);
        return idling.atEnd(state -> query.apply(state, workers));
    }

    private List<ServiceLoad> loadsOf(LedgerState state, PresentWorkers workers) {
        Map<String, Long> ticks = state.schedules().values().stream()
                .collect(Collectors.toMap(one -> one.source().terms().service(), LedgerSchedule::next, Math::min));
        Set<String> names = new TreeSet<>(state.services().keySet());
        names.addAll(ticks.keySet());
        names.addAll(workers.services());
        Map<String, LedgerJob> oldest = views.oldestWaitingOf(state);
        ObstacleRules rules = new ObstacleRules(log, workers, takes);
        long now = log.host().runtime().millis();
        List<ServiceLoad> loads = new ArrayList<>();
        for (String name : names) {
            Optional<Instant> overdue = Optional.ofNullable(ticks.get(name))
                    .filter(tick -> tick < now)
                    .map(Instant::ofEpochMilli);
            Optional<StartObstacle> obstacle = Optional.ofNullable(oldest.get(name))
                    .flatMap(rules::of)
                    .or(() -> overdue.flatMap(tick -> rules.lackOfWorkers(name)));
            loads.add(new ServiceLoad(name, workers.slotsOf(name), overdue, obstacle));
        }
        return loads;
    }

    @Override
    public List<FailureGroup> failures(JobScope scope) {
        ScopeFilter filter = new ScopeFilter(scope, log.live(), views);
        return idling.atEnd(
                state -> FailureCensus.of(state.jobs().stream().filter(filter).toList(), views));
    }

    @Override
    public String metrics() {
        List<ServiceLoad> loads = look(this::loadsOf); // first, since it may wait for the answers of workers
        QueueGauges.Reading reading = new QueueGauges.Reading(
                queue.stats(),
                loads,
                failures(),
                queue.questions(),
                queue.hasFlows() ? queue.conversations().fullness() : 0,
                log.host().runtime().instant());
        return QueueGauges.textOf(log.host().epochs().sealingState().subject().value(), reading);
    }

    @Override
    public List<SpaceUse> spaceUses() {
        return idling.atEnd(state -> SpaceCensus.of(state, views));
    }

    @Override
    public JobSelection select(JobChange change, Set<JobPhase> phases, Optional<String> service) {
        return select(
                change,
                job -> views.isKept(job)
                        && phases.contains(views.phaseOf(job))
                        && service.map(job.terms().service()::equals).orElse(true));
    }

    @Override
    public JobSelection select(JobChange change, JobScope scope) {
        return select(change, new ScopeFilter(scope, log.live(), views));
    }

    private JobSelection select(JobChange change, Predicate<LedgerJob> chosen) {
        new JobControls(log).requireSupported(change);
        Set<JobPhase> phases = change.phases();
        Predicate<LedgerJob> matches = job -> phases.contains(views.phaseOf(job)) && chosen.test(job);
        return idling.atEnd(state -> LedgerSelection.of(log, idling, change, matches));
    }
}
