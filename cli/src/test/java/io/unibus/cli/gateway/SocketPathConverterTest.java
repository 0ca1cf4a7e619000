package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SocketPathConverterTest {
    private final SocketPathConverter converter = new SocketPathConverter();

    @Test
    void readsAPathAsPeopleTypeIt() {
        for (String text : List.of("/a b/s", " /a b/s\r", "'/a b/s' ", "unix:/a b/s", "\"unix:///a b/s\"\r\n")) {
            assertThat(converter.convert(text)).hasToString("/a b/s");
        }
        assertThat(converter.convert("unix:~/s")).isAbsolute().isEqualTo(converter.convert("$HOME/s"));
        assertThatThrownBy(() -> converter.convert(" ")).hasMessageContaining("empty");
    }
}
