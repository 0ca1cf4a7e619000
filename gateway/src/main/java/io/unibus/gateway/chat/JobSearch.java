package io.unibus.gateway.chat;

import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds one page of a queue's jobs, so that the browser never gets them all. Failed jobs come first, the latest first. Running, waiting
 * and delayed jobs follow, oldest first, and then the done and cancelled ones, the latest first. Without a filter, children
 * appear only in the row of their parent.
 *
 * @param phase empty for all, like the service and the text
 * @param text in lower case; the beginning of an id, or a part of a key, a group, a schedule or an error
 * @param depth the number of done and cancelled jobs to look at, since older ones must be read from a node. A whole id is
 *     found at any depth
 */
record JobSearch(String phase, String service, String text, int offset, int limit, int depth) {
    private static final int MAX_LISTED = 100;
    private static final int MAX_SKIPPED = 10_000_000;
    private static final int MAX_DEPTH = 10_000;
    private static final int MAX_FOLDED = 10;
    private static final List<JobPhase> CHILD_ORDER = List.of(
            JobPhase.FAILED, JobPhase.DELAYED, JobPhase.RUNNING, JobPhase.WAITING, JobPhase.CANCELLED, JobPhase.DONE);
    private static final Pattern WHOLE_ID = Pattern.compile("[0-9a-f]{32}");

    static JobSearch read(JsonMap params) {
        return new JobSearch(
                params.text("phase").orElse(""),
                params.text("service").orElse(""),
                params.text("text").orElse("").strip().toLowerCase(Locale.ROOT),
                count(params, "offset", MAX_SKIPPED),
                count(params, "limit", MAX_LISTED),
                count(params, "depth", MAX_DEPTH));
    }

    private static int count(JsonMap params, String name, int most) {
        long count = params.requiredInteger(name);
        if (count < 0 || count > most) {
            throw GatewayException.invalidParams("the field " + name + " must be from 0 to " + most);
        }
        return (int) count;
    }

    /** Returns {@code jobs}, whether {@code more} follow, and whether the {@code depth} that it reached has made the search {@code partial}. */
    JsonMap run(JobQueue queue) {
        List<JobDetails> found = new ArrayList<>();
        if (wants(JobPhase.FAILED)) {
            collect(
                    queue.list(Set.of(JobPhase.FAILED), Integer.MAX_VALUE).stream()
                            .sorted(JobEndings.LATEST_FIRST)
                            .toList(),
                    found);
        }
        boolean isFiltered = !service.isEmpty() || !text.isEmpty();
        for (JobPhase open : List.of(JobPhase.RUNNING, JobPhase.WAITING, JobPhase.DELAYED)) {
            if (wants(open) && missing(found) > 0) {
                collect(
                        queue,
                        Set.of(open),
                        isFiltered ? Integer.MAX_VALUE : offset + limit + 1,
                        Integer.MAX_VALUE,
                        found);
            }
        }
        int reached = 0;
        if (JobEndings.FINAL.stream().anyMatch(this::wants) && missing(found) > 0) {
            reached = collect(queue, JobEndings.FINAL, depth, MAX_DEPTH, found);
        }
        boolean isPartial = reached > 0;
        if (isPartial && found.isEmpty() && WHOLE_ID.matcher(text).matches()) {
            collect(queue.find(text).map(JobHandle::details).stream().toList(), found);
            isPartial = found.isEmpty();
        }
        return Json.object()
                .with(
                        "jobs",
                        JsonViews.list(found.stream().skip(offset).limit(limit).toList(), JobSearch::row))
                .with("more", missing(found) == 0)
                .with("depth", reached)
                .with("partial", isPartial);
    }

    /** Counts one job beyond the page, which shows that more follow. */
    private int missing(List<JobDetails> found) {
        return offset + limit + 1 - found.size();
    }

    /**
     * Adds the matches among the first jobs of some phases, and looks further if folded children have taken their places.
     *
     * @return the number of jobs after which it gave up, or 0 if it has filled the page or seen them all
     */
    private int collect(JobQueue queue, Set<JobPhase> phases, int first, int most, List<JobDetails> found) {
        for (int count = first; ; count = (int) Math.min(most, 4L * count)) {
            List<JobDetails> jobs = queue.list(phases, count);
            collect(jobs, found);
            if (missing(found) == 0 || jobs.size() < count) {
                return 0;
            }
            if (count == most || jobs.stream().filter(job -> !isFolded(job)).count() >= first) {
                return count;
            }
        }
    }

    /** Adds the matches. A job that has moved on between two lists is added once. */
    private void collect(List<JobDetails> jobs, List<JobDetails> found) {
        Set<String> ids = found.stream().map(job -> job.info().id()).collect(Collectors.toSet());
        jobs.stream()
                .filter(job -> matches(job) && !ids.contains(job.info().id()))
                .limit(missing(found))
                .forEach(found::add);
    }

    private boolean wants(JobPhase candidate) {
        return phase.isEmpty() || candidate.name().equalsIgnoreCase(phase);
    }

    private boolean isFolded(JobDetails job) {
        return job.parent().isPresent() && phase.isEmpty() && service.isEmpty() && text.isEmpty();
    }

    private boolean matches(JobDetails job) {
        return wants(job.phase())
                && !isFolded(job)
                && (service.isEmpty() || service.equals(job.info().service()))
                && mentionsText(job);
    }

    private boolean mentionsText(JobDetails job) {
        return job.info().id().startsWith(text)
                || hasText(job.info().key().orElse(""))
                || hasText(job.group().orElse(""))
                || hasText(job.schedule().orElse(""))
                || job.errors().stream().anyMatch(error -> hasText(error.code()) || hasText(error.text()));
    }

    private boolean hasText(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text);
    }

    /** Returns a job without its steps and signals, with only its last error, and with the children that most need attention. */
    private static Json row(JobDetails job) {
        JsonMap view = JobViews.job(job);
        List<Json> errors = view.array("errors");
        List<Json> children = new ArrayList<>();
        JsonMap phases = Json.object();
        for (JobPhase phase : CHILD_ORDER) {
            String word = JsonViews.word(phase);
            List<Json> ofPhase = view.array("children").stream()
                    .filter(child -> ((JsonMap) child).requiredText("phase").equals(word))
                    .toList();
            ofPhase.stream().limit(MAX_FOLDED - children.size()).forEach(children::add);
            phases = phases.with(word, ofPhase.size());
        }
        return view.without("steps")
                .without("signals")
                .with("children", Json.array(children))
                .with("child_phases", phases)
                .with("errors", Json.array(errors.subList(Math.max(0, errors.size() - 1), errors.size())));
    }
}
