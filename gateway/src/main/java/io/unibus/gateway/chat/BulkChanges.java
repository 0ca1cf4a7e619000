package io.unibus.gateway.chat;

import io.unibus.client.ClientException;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Changes many jobs in two requests, so that a confirmation covers only the jobs that were counted for it. Thread-safe. */
final class BulkChanges {
    private static final int MAX_KEPT = 4;
    private static final List<JobChange> OFFERED = List.of(JobChange.RETRY, JobChange.FORGET, JobChange.CANCEL);

    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, JobSelection> selections = new ConcurrentHashMap<>();

    /** Counts the jobs of a {@code phase} and {@code service} for a {@code change}, and keeps them as a numbered {@code selection}. */
    JsonMap select(JobQueue queue, JsonMap params) {
        JobSelection jobs = QueueAdmin.of(queue)
                .select(
                        constant(OFFERED, params, "change"),
                        Set.of(constant(List.of(JobPhase.values()), params, "phase")),
                        params.text("service").filter(name -> !name.isEmpty()));
        long number = lastNumber.incrementAndGet();
        selections.put(number, jobs);
        selections.remove(number - MAX_KEPT);
        return Json.object()
                .with("selection", number)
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

    private static <T extends Enum<T>> T constant(List<T> constants, JsonMap params, String field) {
        String word = params.requiredText(field);
        return constants.stream()
                .filter(constant -> JsonViews.word(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> GatewayException.invalidParams("the field " + field + " cannot be " + word));
    }
}
