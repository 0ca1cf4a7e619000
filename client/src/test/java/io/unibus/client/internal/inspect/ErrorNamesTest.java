package io.unibus.client.internal.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ErrorNamesTest {
    @Test
    void anErrorIsNamedByItsCodeOrElseByItsClass() {
        assertThat(ErrorNames.of("declined", "card 17 has expired")).isEqualTo("declined");
        assertThat(ErrorNames.of("failed", "KeyError: 'a'\n  at mail (tasks.py:3)"))
                .isEqualTo("KeyError");
        assertThat(ErrorNames.of("failed", "the handler has failed with java.io.IOException\n  at Mail.send"))
                .isEqualTo("java.io.IOException");
        assertThat(ErrorNames.of("failed", "")).isEqualTo("failed");
    }

    @Test
    void aLineKeepsTheMessageAndIsCutBetweenCharacters() {
        String face = Character.toString(0x1f600);

        assertThat(ErrorNames.lineOf("declined", "card 17\nmore")).isEqualTo("declined: card 17");
        assertThat(ErrorNames.lineOf("failed", "x" + face.repeat(100))).isEqualTo("x" + face.repeat(79) + "...");
    }
}
