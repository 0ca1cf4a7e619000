package io.unibus.gateway.chat;

import io.unibus.client.ClientException;
import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.AdminViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Changes many jobs in two requests, so that a confirmation covers only the jobs that were counted for it. Thread-safe. */
final class BulkChanges {
    private static final int MAX_KEPT = 4;
    private static final int MAX_GROUPS = 100;
    private static final List<JobChange> OFFERED =
            List.of(JobChange.RETRY, JobChange.FORGET, JobChange.CANCEL, JobChange.RUN_NOW);

    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, JobSelection> selections = new ConcurrentHashMap<>();

    /** Returns the {@code failures} among the jobs that the filters select, and what each of some {@code changes} would reach. */
    static JsonMap preview(JobQueue queue, JsonMap params) {
        QueueAdmin admin = QueueAdmin.of(queue);
        JsonMap changes = Json.object();
        JobScope scope = PageScope.read(params);
        for (String change : params.texts("changes")) {
            changes = changes.with(change, tally(admin.select(PageScope.constant(OFFERED, "change", change), scope)));
        }
        List<FailureGroup> failures = admin.failures(scope);
        return Json.object()
                .with("changes", changes)
                .with(
                        "failures",
                        JsonViews.list(failures.stream().limit(MAX_GROUPS).toList(), AdminViews::failure))
                .with("failure_groups", failures.size());
    }

    /** Counts the jobs that the filters select for a {@code change}, and keeps them as a numbered {@code selection}. */
    JsonMap select(JobQueue queue, JsonMap params) {
        JobSelection jobs = QueueAdmin.of(queue)
                .select(PageScope.constant(OFFERED, "change", params.requiredText("change")), PageScope.read(params));
        long number = lastNumber.incrementAndGet();
        selections.put(number, jobs);
        selections.remove(number - MAX_KEPT);
        return tally(jobs).with("selection", number);
    }

    private static JsonMap tally(JobSelection jobs) {
        return Json.object()
                .with("count", jobs.count())
                .with("of_others", jobs.ofOthers())
                .with("descendants", jobs.descendants())
                .with("not_permitted", jobs.notPermitted())
                .with("stranded_children", jobs.strandedChildren())
                .with("unaffected", jobs.unaffected())
                .with("with_undos", jobs.withUndos());
    }

    /** Applies a selection once, and returns the number of jobs that it has {@code changed}. */
    JsonMap apply(long selection) {
        JobSelection jobs = selections.remove(selection);
        if (jobs == null) {
            throw GatewayException.invalidParams("this count is out of date: close the dialog, and start again");
        }
        AtomicInteger changed = new AtomicInteger();
        try {
            return Json.object().with("changed", jobs.apply(changed::set));
        } catch (ClientException e) {
            GatewayException failure = GatewayException.of(e);
            throw new GatewayException(
                    failure.code(),
                    "stopped after at least " + changed.get() + " of " + jobs.count() + " jobs: "
                            + failure.getMessage());
        }
    }
}
