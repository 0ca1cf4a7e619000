package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobSearch;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PausedSearchesTest {
    private static final JsonMap MAILS = Json.object().with("service", "mail");

    private final AtomicLong now = new AtomicLong();
    private final PausedSearches searches = new PausedSearches(now::get);

    private record EndedSearch(String cursor) implements JobSearch {
        @Override
        public boolean hasNext() {
            return false;
        }

        @Override
        public JobDetails next() {
            throw new NoSuchElementException();
        }

        @Override
        public Optional<String> loss() {
            return Optional.empty();
        }
    }

    @Test
    void searchGoesOnOnceAndOnlyWithItsConditionsAndCursor() {
        searches.keep(MAILS, new EndedSearch("a"));

        assertThat(searches.take(MAILS, "b")).isEmpty();
        assertThat(searches.take(MAILS.with("tenant", "acme"), "a")).isEmpty();
        assertThat(searches.take(MAILS, "a")).contains(new EndedSearch("a"));
        assertThat(searches.take(MAILS, "a")).isEmpty();
    }

    @Test
    void oldAndSurplusSearchesAreDropped() {
        searches.keep(MAILS, new EndedSearch("a"));
        searches.keep(MAILS, new EndedSearch("b"));
        searches.keep(MAILS, new EndedSearch("c"));

        assertThat(searches.take(MAILS, "a")).isEmpty();
        assertThat(searches.take(MAILS, "b")).isPresent();
        now.addAndGet(Duration.ofSeconds(3).toNanos());
        assertThat(searches.take(MAILS, "c")).isEmpty();
    }
}
