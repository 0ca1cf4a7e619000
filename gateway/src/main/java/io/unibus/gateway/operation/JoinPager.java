package io.unibus.gateway.operation;

import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FlowViews;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Keeps the outcomes of an attempt's join from page to page, so that they are fetched once. Thread-safe. */
final class JoinPager {
    private record Joined(String name, List<String> children, List<ChildOutcome> outcomes) {}

    private volatile Optional<Joined> unfinished = Optional.empty();

    /** Returns the page that the params of {@code children.join} ask for, or throws as the join does. */
    List<Json> page(IncomingJob job, JsonMap params) {
        String name = params.requiredText("name");
        Params.requireArray(params, "children");
        List<String> children = params.texts("children");
        Optional<Duration> timeout = Params.duration(params, "timeout_ms");
        int offset =
                Params.within(params, "offset", 0, children.size()).orElse(0L).intValue();
        Joined joined = unfinished
                .filter(kept -> kept.name().equals(name) && kept.children().equals(children))
                .orElseGet(() -> new Joined(name, children, job.storeJoin(name, children, timeout)));
        List<ChildOutcome> rest = joined.outcomes().subList(offset, children.size());
        List<Json> page = ListPage.of(rest, FlowViews::outcome);
        unfinished = page.size() < rest.size() ? Optional.of(joined) : Optional.empty();
        return page;
    }
}
