package io.unibus.cli.job.selection;

import io.unibus.cli.options.TimeConverters;
import io.unibus.client.job.JobQuery;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make {@code job list} a search. */
public final class SearchOptions {
    @Option(names = "--key", paramLabel = "KEY", description = "Search for the jobs with this key.")
    private @Nullable String key;

    @Option(
            names = "--tag",
            paramLabel = "NAME=VALUE",
            description = "Search for the jobs with this tag. If it is repeated, a job needs all of them.")
    private List<String> tags = List.of();

    @Option(names = "--tenant", paramLabel = "NAME", description = "Search for the jobs of this tenant.")
    private @Nullable String tenant;

    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description = "Search for the jobs that have had an error with this in its code or text, in any case.")
    private @Nullable String error;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverters.ToPastInstant.class,
            description = "Search from this age, date or time on, like 2d, 2030-01-31 or 2030-01-31T09:00. The time of"
                    + " a job is its end, or its submission while it is open.")
    private @Nullable Instant since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = TimeConverters.ToPastInstant.class,
            description = "Search before this age, date or time. A date means the beginning of that day.")
    private @Nullable Instant until;

    /** Returns the conditions, or nothing if none is given. */
    public Optional<JobQuery> query() {
        if (key == null && tags.isEmpty() && tenant == null && error == null && since == null && until == null) {
            return Optional.empty();
        }
        if (since != null && until != null && !since.isBefore(until)) {
            throw new MalformedException("until", "it must be later than --since, as in --since 2d --until 1d");
        }
        JobQuery query = JobQuery.all();
        for (Map.Entry<String, String> tag : TagArguments.parse(tags).entrySet()) {
            query = query.tag(tag.getKey(), tag.getValue());
        }
        query = key == null ? query : query.key(key);
        query = tenant == null ? query : query.tenant(tenant);
        query = error == null ? query : query.error(error);
        query = since == null ? query : query.since(since);
        return Optional.of(until == null ? query : query.until(until));
    }
}
