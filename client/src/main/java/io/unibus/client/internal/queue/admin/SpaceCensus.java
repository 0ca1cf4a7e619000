package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.SpaceUse.Holder;
import io.unibus.client.internal.queue.conversation.QueueConversations;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.QueueSpace;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.job.JobPhase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Divides the used space of a queue among its holders. Use it with the ledger's monitor. */
final class SpaceCensus {
    private final QueueSpace space;
    private final Set<Long> counted = new HashSet<>();
    private final List<SpaceUse> uses = new ArrayList<>();

    private SpaceCensus(QueueSpace space) {
        this.space = space;
    }

    static List<SpaceUse> of(LedgerState state, QueueViews views) {
        SpaceCensus census = new SpaceCensus(state.space());
        state.valuesWith("").stream()
                .collect(Collectors.partitioningBy(QueueConversations::isOfATurn))
                .forEach((isTurn, values) -> census.add(
                        isTurn ? Holder.TURNS : Holder.VALUES,
                        Optional.empty(),
                        values,
                        LedgerValue::weight,
                        value -> Stream.of(value.record())));
        census.add(
                Holder.SCHEDULES,
                Optional.empty(),
                state.schedules().values(),
                LedgerSchedule::weight,
                schedule -> Stream.of(schedule.source().record()));
        Map<Holder, Map<String, List<LedgerJob>>> jobs = new EnumMap<>(Holder.class);
        state.jobs().stream()
                .filter(views::isKept)
                .forEach(job -> jobs.computeIfAbsent(holderOf(views.phaseOf(job)), first -> new TreeMap<>())
                        .computeIfAbsent(job.terms().service(), first -> new ArrayList<>())
                        .add(job));
        jobs.forEach((holder, services) -> services.forEach((service, held) ->
                census.add(holder, Optional.of(service), held, state::weightOf, LedgerJob::records)));
        return census.uses.stream()
                .sorted(Comparator.comparingDouble(SpaceUse::share).reversed())
                .toList();
    }

    private static Holder holderOf(JobPhase phase) {
        return switch (phase) {
            case RUNNING -> Holder.RUNNING;
            case WAITING -> Holder.WAITING;
            case DELAYED -> Holder.DELAYED;
            case FAILED, DONE, CANCELLED -> Holder.FAILED; // the last two have left the ledger
        };
    }

    private <T> void add(
            Holder holder,
            Optional<String> service,
            Collection<T> items,
            ToLongFunction<T> weight,
            Function<T, Stream<RecordRef>> records) {
        if (!items.isEmpty()) {
            long charge =
                    space.chargeOfAll(items.stream().flatMap(records).filter(record -> counted.add(record.position())));
            uses.add(new SpaceUse(
                    holder,
                    service,
                    items.size(),
                    space.shareOf(charge, items.stream().mapToLong(weight).sum())));
        }
    }
}
