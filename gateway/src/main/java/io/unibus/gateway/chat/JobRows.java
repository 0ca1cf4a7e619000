package io.unibus.gateway.chat;

import io.unibus.client.internal.inspect.ErrorNames;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSearch;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns a search into one page of the list of jobs, so that the browser never gets them all. */
final class JobRows {
    private static final int PAGE_JOBS = 25;

    private static final int MAX_FOLDED = 10;
    private static final List<JobPhase> CHILD_ORDER = List.of(
            JobPhase.FAILED, JobPhase.DELAYED, JobPhase.RUNNING, JobPhase.WAITING, JobPhase.CANCELLED, JobPhase.DONE);

    private JobRows() {}

    /**
     * Returns {@code jobs}, a {@code loss} that the search has reached, and the cursor {@code next} unless it has ended. With
     * {@code folds_children}, a child appears only in the row of its parent.
     */
    static JsonMap page(JobQueue queue, JsonMap params) {
        JobSearch search = QueueAdmin.of(queue).stories().search(PageScope.read(params));
        List<Json> rows = new ArrayList<>();
        while (rows.size() < PAGE_JOBS && search.hasNext()) {
            rows.add(row(search.next()));
        }
        JsonMap page = Json.object().with("jobs", Json.array(rows)).withOptional("loss", search.loss());
        return rows.size() == PAGE_JOBS ? page.with("next", search.cursor()) : page;
    }

    /** Returns a job without its steps and signals, with only a line of its last error, and with the children that most need attention. */
    private static Json row(JobDetails job) {
        JsonMap view = JobViews.job(job);
        Optional<String> lastError = job.errors().stream()
                .reduce((earlier, later) -> later)
                .map(error -> ErrorNames.lineOf(error.code(), error.text()));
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
                .without("errors")
                .withOptional("last_error", lastError);
    }
}
