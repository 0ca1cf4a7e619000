package io.unibus.cluster.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.CallException;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compares the effects of a {@link TeamTraffic} with the promises. Each check also requires that the traffic has put its promise at risk. */
final class TeamJudge {
    private final List<TeamEvent> events;
    private final List<TeamJob> jobs;
    private final JobQueue reader;

    TeamJudge(List<TeamEvent> events, List<TeamJob> jobs, JobQueue reader) {
        this.events = events;
        this.jobs = jobs;
        this.reader = reader;
    }

    void requireAllPromises() {
        judgeAttempts();
        judgeTenants();
        judgeEdits();
        judgeOrders();
        judgeKeys();
    }

    private void judgeAttempts() {
        assertThat(events.stream()
                        .filter(event -> event.action().equals(TeamEvent.BEGIN))
                        .map(event -> event.job() + " " + event.attempt()))
                .as("the attempts")
                .doesNotHaveDuplicates();
    }

    private void judgeTenants() {
        assertThat(mostAtOnce(TeamWorker.MAIL))
                .as("the most mails of each tenant at once")
                .containsEntry("large", TeamWorker.TENANT_LIMIT)
                .allSatisfy((tenant, most) -> assertThat(most).isLessThanOrEqualTo(TeamWorker.TENANT_LIMIT));
    }

    private void judgeEdits() {
        assertThat(mostAtOnce(TeamWorker.INDEX))
                .as("the most runs for each document at once")
                .isEqualTo(Map.of("doc0", 1, "doc1", 1));
        lastAttempts(TeamWorker.INDEX)
                .collect(groupingBy(TeamEvent::subject))
                .forEach((document, runs) -> assertThat(runs.stream().map(TeamEvent::number))
                        .as("the versions of " + document)
                        .isSorted());
        List<TeamJob> replaced = jobsOf(TeamWorker.INDEX)
                .filter(job -> detailsOf(job).replacedBy().isPresent())
                .toList();
        assertThat(replaced.size()).as("replaced jobs").isPositive();
        for (TeamJob job : replaced) {
            assertThat(eventsOf(job)).as("the runs of a replaced job").isEmpty();
            assertThat(job.outcome()).startsWith(TeamWorker.resultOf("doc"));
        }
    }

    private void judgeOrders() {
        List<String> undone = new ArrayList<>();
        for (TeamJob order : jobsOf(TeamWorker.ORDER).toList()) {
            JobDetails details = detailsOf(order);
            List<String> finished =
                    details.steps().stream().filter(TeamWorker.STEPS::contains).toList();
            boolean isDone = order.outcome().startsWith(TeamWorker.resultOf(""));
            boolean undoes = !isDone && !finished.isEmpty();
            if (order.label().startsWith(TeamWorker.FAILING)) {
                order.requireOutcome(TeamWorker.SOLD_OUT);
            } else if (!isDone) {
                order.requireOutcome(CallException.CANCELLED);
            }
            if (!order.outcome().equals(CallException.CANCELLED)) {
                assertThat(finished).isEqualTo(TeamWorker.STEPS);
            }
            assertThat(effectsOf(order))
                    .as("the effects of %s, which has finished %s", order.label(), finished)
                    .isIn(
                            saga(finished.size(), undoes ? finished.size() : 0),
                            saga(finished.size() + 1, undoes ? finished.size() : 0)); // that step has crashed
            if (undoes) {
                assertThat(details.undo()).contains(JobDetails.UndoState.UNDONE);
                undone.add(order.outcome());
            }
        }
        assertThat(undone).contains(TeamWorker.SOLD_OUT, CallException.CANCELLED);
    }

    /** Returns the effects of an order that begins some steps, and undoes the first ones of them. */
    private static List<String> saga(int begun, int undone) {
        List<String> undos = new ArrayList<>(TeamWorker.STEPS.subList(0, undone));
        Collections.reverse(undos);
        return Stream.concat(
                        TeamWorker.STEPS.stream().limit(begun).map(step -> "+" + step),
                        undos.stream().map(step -> "-" + step))
                .toList();
    }

    /** Returns the effects of an order. One that is repeated at once counts once, since a crash may do that. */
    private List<String> effectsOf(TeamJob order) {
        List<String> effects = new ArrayList<>();
        for (TeamEvent event : eventsOf(order)) {
            if (effects.isEmpty() || !effects.get(effects.size() - 1).equals(event.action())) {
                effects.add(event.action());
            }
        }
        return effects;
    }

    private void judgeKeys() {
        List<TeamJob> charges = jobsOf(TeamWorker.CHARGE).toList();
        assertThat(charges.size()).as("charges").isPositive();
        for (TeamJob charge : charges) {
            TeamJob.Open again = TeamJob.submit(reader, charge.request());
            assertThat(again.awaitDone().id()).as("the job of a new identity").isEqualTo(charge.id());
            assertThat(events.stream()
                            .filter(event -> event.label().equals(charge.label()))
                            .map(TeamEvent::job))
                    .containsOnly(charge.id());
        }
    }

    /** Returns how many jobs of each subject have run at once. */
    private Map<String, Integer> mostAtOnce(String service) {
        Map<String, Integer> running = new HashMap<>();
        Map<String, Integer> most = new HashMap<>();
        lastAttempts(service).forEach(event -> {
            int now = running.merge(event.subject(), event.action().equals(TeamEvent.BEGIN) ? 1 : -1, Integer::sum);
            most.merge(event.subject(), now, Math::max);
        });
        return most;
    }

    /** Returns the events of the attempts that have counted. Any other has died, or has lost its lease and so may run beside them. */
    private Stream<TeamEvent> lastAttempts(String service) {
        Map<String, Integer> last = events.stream().collect(toMap(TeamEvent::job, TeamEvent::attempt, Math::max));
        return events.stream()
                .filter(event ->
                        event.service().equals(service) && event.attempt() == last.getOrDefault(event.job(), 0));
    }

    private Stream<TeamJob> jobsOf(String service) {
        return jobs.stream().filter(job -> job.request().service().equals(service));
    }

    private List<TeamEvent> eventsOf(TeamJob job) {
        return events.stream().filter(event -> event.job().equals(job.id())).toList();
    }

    private JobDetails detailsOf(TeamJob job) {
        return reader.find(job.id()).orElseThrow().details();
    }
}
