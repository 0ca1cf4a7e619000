package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeWaitTest {
    private final ClientException down = new UnreachableException("no node answers");
    private final ClientException refused = new ProblemException(403, "forbidden", "No.");
    private final Iterator<ClientException> failures = List.of(
                    down, new ProblemException(503, "not-ready", "Later."), refused)
            .iterator();

    @Test
    void triesAgainUntilAFailureIsFinal() {
        assertThatThrownBy(() -> new NodeWait(Duration.ofMinutes(1)).retry(this::attempt))
                .isSameAs(refused);
    }

    @Test
    void triesOnceWithoutTime() {
        assertThatThrownBy(() -> new NodeWait(Duration.ZERO).retry(this::attempt))
                .isSameAs(down);
    }

    private String attempt() {
        throw failures.next();
    }
}
