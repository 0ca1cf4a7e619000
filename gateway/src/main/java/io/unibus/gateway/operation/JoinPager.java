package io.unibus.gateway.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.job.ChildOutcome;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.GatewayException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the names and the outcomes of an attempt's joins from request to request, so that each is passed and fetched once. Thread-safe. */
final class JoinPager {
    record Joined(String name, List<String> children, List<ChildOutcome> outcomes, long time) {}

    @GuardedBy("this")
    private final Map<String, List<String>> names = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, Joined> unfinished = new HashMap<>();

    /** Adds names to a number of those that earlier requests have given, and returns all. */
    synchronized List<String> list(String name, int listed, List<String> added) {
        List<String> earlier = listed == 0 ? List.of() : names.getOrDefault(name, List.of());
        if (earlier.size() != listed) {
            throw GatewayException.invalidParams("the field listed must be 0, or the " + earlier.size()
                    + " names that this join has: send its names again from the first");
        }
        List<String> all = added.isEmpty()
                ? earlier
                : Stream.concat(earlier.stream(), added.stream()).toList();
        names.put(name, all);
        return all;
    }

    synchronized Optional<Joined> unfinished(String name, List<String> children) {
        return Optional.ofNullable(unfinished.get(name))
                .filter(kept -> kept.children().equals(children));
    }

    List<Json> page(Joined joined, int offset) {
        List<ChildOutcome> rest =
                joined.outcomes().subList(offset, joined.children().size());
        List<Json> page = ListPage.of(rest, FlowViews::outcome);
        synchronized (this) {
            if (page.size() < rest.size()) {
                unfinished.put(joined.name(), joined);
            } else {
                unfinished.remove(joined.name());
                names.remove(joined.name());
            }
        }
        return page;
    }
}
