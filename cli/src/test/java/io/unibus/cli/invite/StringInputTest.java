package io.unibus.cli.invite;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.token.BusAddress;
import io.unibus.client.internal.token.InvitationToken;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how {@code unibus join} reads a string from standard input. */
final class StringInputTest {
    private final Optional<PrintWriter> prompt = Optional.of(new PrintWriter(new StringWriter()));
    private final String text = InvitationToken.generate(
                    new BusAddress(List.of(URI.create("http://127.0.0.1:8420")), Optional.empty()),
                    Optional.empty(),
                    Instant.EPOCH)
            .text();

    @Test
    void readsAWrappedStringAndNoFurther() {
        ByteArrayInputStream input =
                new ByteArrayInputStream((text.replaceAll(".{50}(?=.)", "$0\n> ") + "\nrest").getBytes(UTF_8));

        assertThat(StringInput.read(input, prompt).reveal()).isEqualTo(text);
        assertThat(input.readAllBytes()).asString(UTF_8).isEqualTo("rest");
    }

    @Test
    void readsAMailInAnyEncoding() {
        byte[] mail = ("Hello,\r\n\r\n" + text).getBytes(UTF_16);

        assertThat(StringInput.read(new ByteArrayInputStream(mail), Optional.empty())
                        .reveal())
                .isEqualTo(text);
    }

    @Test
    void anEmptyLineEndsThePrompt() {
        byte[] typed = (text.substring(0, 40) + "\n\n" + text.substring(40)).getBytes(UTF_8);

        assertThatThrownBy(() -> StringInput.read(new ByteArrayInputStream(typed), prompt))
                .hasMessageContaining("truncated");
    }
}
