package io.unibus.gateway.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ConfirmationsTest {
    private final Confirmations confirmations = new Confirmations();
    private final AtomicLong confirmed = new AtomicLong();

    @Test
    void skippedMessagesNeedNoAcknowledgement() {
        confirmations.skip();
        confirmations.connect(confirmed::set);
        assertThat(confirmed).hasValue(1);

        confirmations.skip();
        assertThat(confirmed).hasValue(2);
    }

    @Test
    void skippedMessagesWaitForTheItemBeforeThem() {
        confirmations.connect(confirmed::set);
        confirmations.addItem();
        confirmations.skip();
        confirmations.addItem();
        confirmations.skip();
        assertThat(confirmed).hasValue(0);

        confirmations.acknowledge(1);
        confirmations.acknowledge(1);
        assertThat(confirmed).hasValue(2);

        confirmations.acknowledge(2);
        assertThat(confirmed).hasValue(4);
    }
}
