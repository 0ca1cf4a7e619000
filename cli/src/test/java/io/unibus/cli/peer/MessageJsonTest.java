package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageJsonTest {
    @Test
    void dataWinsOverTextAndMayBeEitherBase64() {
        FrameMessage bytes = FrameMessage.wrap(MessageType.BYTES, new byte[] {-5, -1});
        assertThat(read("{'data':'-_8','text':'??','mine':true}")).isEqualTo(bytes);
        assertThat(read("{'data':'+/8='}")).isEqualTo(bytes);
        assertThat(read("{'text':'a\\nb'}")).isEqualTo(FrameMessage.ofText("a\nb"));
    }

    @Test
    void typeOfTheOptionWinsOverThatOfTheLine() {
        String line = "{'text':'a','type':'text/csv'}";
        assertThat(read(line).type().value()).isEqualTo("text/csv");
        assertThat(MessageJson.read(json(line), Optional.of(MessageType.TEXT)).type())
                .isEqualTo(MessageType.TEXT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello",
                "[]",
                "{}",
                "{'text':1}",
                "{'data':'?'}",
                "{'text':'a','type':'a b'}",
                "{'text':'\\ud83d'}"
            })
    void lineThatIsNoMessageIsRefused(String line) {
        assertThatThrownBy(() -> read(line)).isInstanceOf(MalformedException.class);
    }

    private static FrameMessage read(String line) {
        return MessageJson.read(json(line), Optional.empty());
    }

    private static byte[] json(String line) {
        return line.replace('\'', '"').getBytes(UTF_8);
    }
}
