package io.unibus.node.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListAnswersTest {
    private static final int BATCH = 10;

    private final ListAnswers answers = new ListAnswers(1, Duration.ZERO);
    private final SortedMap<Integer, Entry> entries = new TreeMap<>();

    private record Entry(int key, String text) {}

    @ParameterizedTest
    @ValueSource(ints = {0, 1, BATCH, BATCH + 1, BATCH + 2, 2 * BATCH + 1, ListAnswers.MAX_ENTRIES + 1})
    void listWithoutLimitAndCursorIsWhole(int size) {
        add(size, "");

        HttpAnswer answer = get(Map.of());

        assertThat(keysOf(answer)).containsExactlyElementsOf(entries.keySet());
        assertThat(answer.headers()).isEmpty();
    }

    @Test
    void listHasALinkFromItsFirstByteBeyondSevenMebibytes() {
        add(100, "x".repeat(73_000));
        int missing = (7 << 20) - get(Map.of()).body().bytes().length;
        entries.put(0, new Entry(0, "x".repeat(73_000 + missing)));
        HttpAnswer full = get(Map.of());
        assertThat(full.body().bytes().length).isEqualTo(7 << 20);
        assertThat(full.headers()).isEmpty();

        entries.put(0, new Entry(0, "x".repeat(73_000 + missing + 1)));
        HttpAnswer cut = get(Map.of());

        assertThat(keysOf(cut)).containsExactlyElementsOf(entries.headMap(99).keySet());
        String cursor = Objects.requireNonNull(cut.headers().get("Unibus-Next-Cursor"));
        assertThat(cut.headers()).containsEntry("Link", "</list?limit=1000&cursor=" + cursor + ">; rel=\"next\"");
        assertThat(keysOf(get(Map.of("cursor", cursor)))).containsExactly(99);
    }

    @Test
    void cursorWithoutLimitGetsAPage() {
        add(ListAnswers.MAX_ENTRIES + 2, "");
        String cursor =
                Objects.requireNonNull(get(Map.of("limit", "1")).headers().get("Unibus-Next-Cursor"));

        HttpAnswer page = get(Map.of("cursor", cursor));

        assertThat(keysOf(page)).hasSize(ListAnswers.MAX_ENTRIES).startsWith(1);
        assertThat(page.headers()).containsKey("Link");
    }

    @Test
    void listBeyondTheLimitIsReadInBatchesAndNotToItsEnd() {
        add(1_000, "x".repeat(1 << 18));
        List<Integer> limits = new ArrayList<>();

        valueOf(answer(Map.of(), page -> {
            limits.add(page.limit());
            return read(page);
        }));

        assertThat(limits).containsExactly(BATCH + 1, BATCH, BATCH);
    }

    @Test
    void secondLongListIsRefusedWhileOneIsWrittenButPagesAndShortListsAreNot() {
        add(BATCH + 1, "");
        List<Integer> statuses = new ArrayList<>();

        valueOf(answer(Map.of(), page -> {
            if (page.after().isPresent()) {
                statuses.add(get(Map.of()).status());
                statuses.add(get(Map.of("limit", "1000")).status());
                statuses.add(valueOf(answer(Map.of(), first -> Outcome.done(List.of())))
                        .status());
            }
            return read(page);
        }));

        assertThat(statuses).containsExactly(503, 200, 200);
        assertThat(get(Map.of()).status()).isEqualTo(200);
    }

    @Test
    void refusalOfALaterBatchIsTheAnswer() {
        add(BATCH + 1, "");
        Outcome<List<Entry>> refusal = Outcome.refused(new Rejection.RoomNotFound(new RoomId("gone")));

        assertThat(answer(Map.of(), page -> page.after().isEmpty() ? read(page) : refusal))
                .isEqualTo(refusal);
        assertThat(get(Map.of()).status()).isEqualTo(200);
    }

    private void add(int size, String text) {
        for (int key = 0; key < size; key++) {
            entries.put(key, new Entry(key, text));
        }
    }

    private Outcome<List<Entry>> read(PageRequest<Integer> page) {
        return Outcome.done(page.of(entries).toList());
    }

    private HttpAnswer get(Map<String, String> query) {
        return valueOf(answer(query, this::read));
    }

    private Outcome<HttpAnswer> answer(
            Map<String, String> query, Function<PageRequest<Integer>, Outcome<List<Entry>>> read) {
        HttpServerExchange exchange = new HttpServerExchange(null);
        query.forEach(exchange::addQueryParam);
        ListSource<Integer, Entry> list = new ListSource<>(
                "/list",
                Integer::valueOf,
                Entry::key,
                (entry, json) -> {
                    json.field("key", entry.key());
                    json.field("text", entry.text());
                },
                BATCH,
                read);
        return answers.answer(new RouteRequest(exchange, Map.of(), new byte[0]), list);
    }

    private static HttpAnswer valueOf(Outcome<HttpAnswer> outcome) {
        return ((Outcome.Done<HttpAnswer>) outcome).value();
    }

    private static List<Integer> keysOf(HttpAnswer answer) {
        return JsonObject.parseArray(answer.body().bytes()).stream()
                .map(entry -> Math.toIntExact(entry.requiredLong("key")))
                .toList();
    }
}
