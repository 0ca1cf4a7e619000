package io.unibus.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.job.JobFailureException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HttpFailuresTest {
    private static final Instant NOW = Instant.parse("2030-01-31T09:00:00Z");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "404||permanent",
                "422||permanent",
                "302||backoff",
                "408||backoff",
                "429||backoff",
                "500||backoff",
                "429|120|PT2M",
                "403|5|PT5S",
                "503|Thu, 31 Jan 2030 09:10:00 GMT|PT10M",
                "503|Thu, 31 Jan 2030 08:00:00 GMT|backoff",
                "503|0|backoff",
                "503|soon|backoff",
                "503|99999999999999999999|PT24H"
            })
    void statusAndHeaderDecideTheRetry(int status, @Nullable String retryAfter, String expected) {
        RuntimeException failure = HttpFailures.inQueue(status, Optional.ofNullable(retryAfter), NOW);

        assertThat(
                        failure instanceof JobFailureException chosen
                                ? chosen.delay().map(Duration::toString).orElse("permanent")
                                : "backoff")
                .isEqualTo(expected);
    }
}
