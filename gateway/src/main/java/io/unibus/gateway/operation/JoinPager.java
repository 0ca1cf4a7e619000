package io.unibus.gateway.operation;

import io.unibus.client.job.ChildOutcome;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.FlowViews;
import java.util.List;
import java.util.Optional;

/** Keeps the outcomes of an attempt's join from page to page, so that they are fetched once. Thread-safe. */
final class JoinPager {
    record Joined(String name, List<String> children, List<ChildOutcome> outcomes, long time) {}

    private volatile Optional<Joined> unfinished = Optional.empty();

    Optional<Joined> unfinished(String name, List<String> children) {
        return unfinished.filter(
                kept -> kept.name().equals(name) && kept.children().equals(children));
    }

    List<Json> page(Joined joined, int offset) {
        List<ChildOutcome> rest =
                joined.outcomes().subList(offset, joined.children().size());
        List<Json> page = ListPage.of(rest, FlowViews::outcome);
        unfinished = page.size() < rest.size() ? Optional.of(joined) : Optional.empty();
        return page;
    }
}
