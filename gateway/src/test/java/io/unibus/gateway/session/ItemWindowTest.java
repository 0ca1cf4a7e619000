package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.Item;
import org.junit.jupiter.api.Test;

final class ItemWindowTest {
    private static final Item SMALL = new Item(Json.object(), 1);
    private static final Item FULL = new Item(Json.object(), GatewayLimits.WINDOW_BYTES);

    private final RecordingOutlet outlet = new RecordingOutlet();
    private final GatewayLimits limits = new GatewayLimits();
    private final ItemWindow window =
            new ItemWindow(Json.of(1), outlet, limits, error -> outlet.said.add(error.code()));

    @Test
    void itemsBeyondTheWindowWaitForAcknowledgements() {
        window.openSilently();
        for (int i = 0; i < 300; i++) {
            window.offerOrFail(SMALL);
        }
        assertThat(outlet.said).hasSize(256);
        window.ack(2, 2);
        window.ack(2, 2);
        assertThat(outlet.said).hasSize(258).endsWith("item 258");
    }

    @Test
    void itemsWaitForTheOpeningAndForTheOutlet() {
        window.offerOrFail(SMALL);
        outlet.isCongested = true;
        window.open();
        assertThat(outlet.said).containsExactly("open");
        outlet.isCongested = false;
        window.pump();
        assertThat(outlet.said).containsExactly("open", "item 1");
    }

    @Test
    void pausedSourceResumesOnceWhenItsBacklogIsGone() {
        window.connect(seq -> outlet.said.add("taken " + seq), () -> outlet.said.add("resume"));
        window.openSilently();
        assertThat(window.offer(FULL)).isTrue();
        assertThat(window.offer(new Item(Json.object(), 8 << 20))).isFalse();
        window.ack(99, 99);
        window.pump();
        assertThat(outlet.said).containsExactly("item 1", "taken 1", "item 2", "resume");
    }

    @Test
    void slowReaderGetsTheBacklogBeforeTheFailure() {
        window.openSilently();
        for (int i = 0; i < 30; i++) {
            window.offerOrFail(FULL);
        }
        for (int seq = 1; seq <= 16; seq++) {
            window.ack(seq, seq);
        }
        assertThat(outlet.said).hasSize(18).endsWith("item 17", "too-slow");
    }

    @Test
    void closingFreesTheSharedBacklog() throws Exception {
        assertThat(window.offer(new Item(Json.object(), 64 << 20))).isFalse();
        assertThat(limits.isBacklogFull()).isTrue();
        window.close();
        assertThat(limits.isBacklogFull()).isFalse();
        assertThat(window.put(SMALL)).isFalse();
        assertThat(outlet.said).isEmpty();
    }
}
