package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.protocol.RoomId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HistoryPagesTest {
    private final List<Integer> asked = new ArrayList<>();
    private Optional<ClientException> failure = Optional.empty();
    private final HistoryPages history = new HistoryPages(this::page, new RoomId("build-room"));

    private HistoryPage page(RoomId room, long after, int count) {
        asked.add(count);
        failure.ifPresent(e -> {
            throw e;
        });
        return new HistoryPage(List.of(), after, 1, after);
    }

    private void fail() {
        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> history.after(0));
    }

    @Test
    void asksForLessWhenAPageDoesNotArrive() {
        failure = Optional.of(new UnreachableException("no whole answer within 10 s"));
        fail();
        fail();
        fail();
        failure = Optional.empty();
        history.after(0);
        history.after(0);
        assertThat(asked).containsExactly(1_000, 31, 1, 1, 2);
    }

    @Test
    void asksABusyNodeForAsMuchAsBefore() {
        failure = Optional.of(new ProblemException(Problem.of(503, "busy", "Try again.")));
        fail();
        fail();
        assertThat(asked).containsExactly(1_000, 1_000);
    }
}
