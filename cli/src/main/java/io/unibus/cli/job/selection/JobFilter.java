package io.unibus.cli.job.selection;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.value.StateArgument;
import io.unibus.client.ClientException;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.QueueStats;
import io.unibus.gateway.view.JsonViews;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that choose many jobs for a change. */
public final class JobFilter {
    @Option(
            names = "--phase",
            paramLabel = "STATE",
            split = ",",
            converter = PhaseArguments.class,
            description = "In place of ids: all jobs in these states. --state with the name of a state does the same.")
    private List<JobPhase> phases = List.of();

    @Option(
            names = "--service",
            paramLabel = "SERVICE",
            description = "In place of ids: all jobs of this service. With --state, a job must match both.")
    private @Nullable String service;

    /** Refuses a command unless either its ids or this filter say which jobs it means. */
    public void check(CommandSpec spec, List<JobChange> changes, boolean hasIds) {
        Set<JobPhase> possible = EnumSet.noneOf(JobPhase.class);
        changes.forEach(change -> possible.addAll(change.phases()));
        problemOf(spec, possible, hasIds).ifPresent(problem -> {
            throw new ParameterException(spec.commandLine(), problem);
        });
        StateArgument.warnOfDoubts(spec);
    }

    private Optional<String> problemOf(CommandSpec spec, Set<JobPhase> possible, boolean hasIds) {
        boolean isGiven = service != null || !phases.isEmpty();
        if (hasIds) {
            return isGiven
                    ? Optional.of("ids and --state or --service both choose jobs: give either")
                    : Optional.empty();
        }
        String rule = "--state: it must be " + namesOf(possible);
        // Taken for a state directory, a mistyped state would widen the change to all states.
        if (spec.findOption("--state").originalStringValues().stream()
                .anyMatch(value -> !new StateArgument(value).isPath())) {
            return Optional.of(
                    rule + ". Write a state directory as ./DIR, and use --phase if one has the name of a state");
        }
        if (!possible.containsAll(phases)
                || (phases.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("--phase"))) {
            return Optional.of(rule);
        }
        return isGiven
                ? Optional.empty()
                : Optional.of("give the room and then the ids of jobs, or choose them with --state or --service");
    }

    /** Returns those of a command's changes that the states ask for, or the first if no state is given. */
    public List<JobChange> chosenAmong(List<JobChange> changes) {
        return phases.isEmpty()
                ? changes.subList(0, 1)
                : changes.stream()
                        .filter(change -> !phasesFor(change).isEmpty())
                        .toList();
    }

    JobSelection select(JobQueue jobs, JobChange change) {
        return QueueAdmin.of(jobs).select(change, phasesFor(change), Optional.ofNullable(service));
    }

    public Optional<String> doubtIn(JobQueue jobs) {
        return Optional.ofNullable(service).flatMap(name -> doubtAbout(name, jobs));
    }

    /** Returns a notice if a service is probably mistyped. */
    public static Optional<String> doubtAbout(String service, JobQueue jobs) {
        List<String> known;
        try {
            known = jobs.stats().services().stream()
                    .map(QueueStats.ServiceStats::service)
                    .toList();
        } catch (ClientException e) { // the command's own work reports an outage, or outlasts it
            return Optional.empty();
        }
        return known.contains(service)
                ? Optional.empty()
                : Optional.of("the queue has had no job of '" + service + "' lately"
                        + (known.isEmpty() ? "" : ", only of " + String.join(", ", known))
                        + (service.contains(",") ? "; --service takes one name" : ""));
    }

    /** Returns words like "2 failed jobs of mail". */
    String describe(int count, JobChange change) {
        String kind = change == JobChange.ACCEPT_NEW_PATH ? "stuck" : namesOf(phasesFor(change));
        return count + " " + kind + (count == 1 ? " job" : " jobs")
                + (service == null ? "" : " of " + PrintableText.of(service));
    }

    Set<JobPhase> phasesFor(JobChange change) {
        Set<JobPhase> chosen = EnumSet.copyOf(change.phases());
        chosen.removeIf(phase -> !phases.isEmpty() && !phases.contains(phase));
        return chosen;
    }

    private static String namesOf(Set<JobPhase> some) {
        return some.stream()
                .map(JsonViews::word)
                .collect(Collectors.joining(", "))
                .replaceFirst(", (?=\\w+$)", " or ");
    }
}
