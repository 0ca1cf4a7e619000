package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobSearch;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.PausedSearches;
import io.unibus.gateway.view.JobViews;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The method that searches the jobs of a queue, one page at a time. */
public final class SearchPager {
    private static final int DEFAULT_JOBS = 100;
    private static final int MAX_JOBS = 1000;

    private SearchPager() {}

    /** Answers with a page. A full one has {@code next} without a look ahead, which could read the whole archive. */
    static void page(OpenRequest request, JsonMap params) {
        JobQuery query = queryOf(params);
        int limit = Params.count(params, "limit", MAX_JOBS).orElse(DEFAULT_JOBS);
        BusRoom room = request.room(params);
        JsonMap conditions =
                params.without("after").without("limit").with("room", room.id().value());
        PausedSearches paused = request.gateway().searches();
        Optional<String> after = params.text("after").filter(cursor -> !cursor.isEmpty());
        JobSearch search = after.flatMap(cursor -> paused.take(conditions, cursor))
                .orElseGet(() -> room.jobs().search(query));
        List<Json> jobs = new ArrayList<>();
        long bytes = 0;
        boolean isFull = false;
        while (!isFull && !request.isEnded() && search.hasNext()) {
            JsonMap job = JobViews.job(search.next()).with("cursor", search.cursor());
            jobs.add(job);
            bytes += job.toBytes().length;
            isFull = jobs.size() == limit || bytes >= ListPage.BYTES;
        }
        JsonMap page = Json.object().with("jobs", Json.array(jobs)).withOptional("loss", search.loss());
        JsonMap answer = isFull ? page.with("next", search.cursor()) : page;
        if (isFull && after.isPresent()) { // most searches end with their first page
            paused.keep(conditions, search);
        }
        request.succeed(answer);
    }

    /** Reads the conditions of a search. */
    public static JobQuery queryOf(JsonMap params) {
        JobQuery query = JobQuery.all();
        query = params.text("key").map(query::key).orElse(query);
        for (Map.Entry<String, String> tag : JobParams.tags(params).entrySet()) {
            query = query.tag(tag.getKey(), tag.getValue());
        }
        query = JobParams.tenant(params).map(query::tenant).orElse(query);
        query = params.text("service").map(query::service).orElse(query);
        query = JobParams.phases(params).map(query::phases).orElse(query);
        query = params.text("error").map(query::error).orElse(query);
        query = JobParams.time(params, "since").map(query::since).orElse(query);
        query = JobParams.time(params, "until").map(query::until).orElse(query);
        return params.text("after").map(query::after).orElse(query);
    }
}
