package io.unibus.mcp.rooms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BufferedMessagesTest {
    private final BufferedMessages buffer = new BufferedMessages();
    private final String first = buffer.firstCursor(Duration.ZERO);

    private void add(int count, int size) {
        for (int number = 1; number <= count; number++) {
            buffer.add(new ShownMessage(Json.object().with("n", number), false, size));
        }
    }

    private JsonMap read(String cursor, int limit) {
        MessagePage page = new MessagePage(cursor, limit);
        buffer.fill(page);
        return page.toJson();
    }

    @Test
    void cursorContinuesAndCanBeUsedAgain() {
        add(3, 10);

        JsonMap page = read(first, 2);
        JsonMap rest = read(page.requiredText("cursor"), 2);

        assertThat(page.array("messages")).hasToString("[{\"n\":1}, {\"n\":2}]");
        assertThat(page.bool("more")).contains(true);
        assertThat(rest.array("messages")).hasToString("[{\"n\":3}]");
        assertThat(rest.bool("more")).contains(false);
        assertThat(read(first, 2)).isEqualTo(page);
    }

    @Test
    void overflowByNumberIsReportedOnce() {
        add(BufferedMessages.MAX_MESSAGES + 7, 10);

        JsonMap page = read(first, 1);

        assertThat(page.integer("dropped")).contains(7L);
        assertThat(page.array("messages")).hasToString("[{\"n\":8}]");
        assertThat(read(page.requiredText("cursor"), 1).get("dropped")).isEmpty();
    }

    @Test
    void overflowBySizeIsReported() {
        add(6, BufferedMessages.MAX_CHARACTERS / 4);

        assertThat(read(first, 10).integer("dropped")).contains(2L);
    }

    @Test
    void cursorOfAnotherRunBeginsAnewWithANotice() {
        add(1, 10);

        JsonMap page = read(new BufferedMessages().firstCursor(Duration.ZERO) + "9", 10);

        assertThat(page.array("messages")).hasSize(1);
        assertThat(page.texts("notices")).singleElement().asString().contains("is lost");
    }

    @Test
    void inventedCursorIsRefused() {
        assertThatThrownBy(() -> read("latest", 1)).hasMessageContaining("no cursor of this room");
        assertThatThrownBy(() -> read(first + "9", 1)).hasMessageContaining("no cursor of this room");
    }
}
