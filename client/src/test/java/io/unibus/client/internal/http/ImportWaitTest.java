package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ImportWaitTest {
    private final ProblemException refusal = new ProblemException(403, "user-unknown", "Who is this?");
    private Duration now = Duration.ZERO;
    private final ImportWait wait = new ImportWait(() -> now.toNanos());

    @Test
    void refusalIsTransientForAnHourOfEachOutage() {
        assertThat(failureAt(10)).isInstanceOf(UnreachableException.class).hasMessageContaining("snapshot import");
        assertThat(failureAt(69)).isInstanceOf(UnreachableException.class);
        assertThat(failureAt(70)).isSameAs(refusal);

        wait.end();

        assertThat(failureAt(500)).isInstanceOf(UnreachableException.class);
    }

    private ClientException failureAt(int minute) {
        now = Duration.ofMinutes(minute);
        return wait.failureFor(refusal);
    }
}
