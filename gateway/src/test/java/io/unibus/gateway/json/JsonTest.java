package io.unibus.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonTest {
    @Test
    void numbersOrderAndTextSurviveARoundTrip() {
        String text =
                "{\"z\":[1.50,-0,1E400,12345678901234567890123],\"a\":null,\"t\":\"ä\\n\\uD800\",\"b\":[true,{}]}";

        assertThat(Json.parse(text)).hasToString(text).isEqualTo(Json.parse(" " + text + "\r"));
    }

    @Test
    void malformedInputIsRefusedWithoutBeingQuoted() {
        List<String> inputs = List.of(
                "",
                "{\"a\":secret}",
                "{} {}",
                "[1,",
                "{\"a\":1,\"a\":2}",
                "\0\0\0{",
                "[".repeat(129) + "]".repeat(129),
                "[" + "0,".repeat(500_000) + "0]");
        for (String input : inputs) {
            assertThatThrownBy(() -> Json.parse(input))
                    .isInstanceOf(MalformedJsonException.class)
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void gettersTakeNullForAbsentAndNameAFieldOfAnotherType() {
        JsonMap object = (JsonMap) Json.parse("{\"none\":null,\"half\":0.5,\"count\":7}");

        assertThat(object.text("none")).isEmpty();
        assertThat(object.requiredInteger("count")).isEqualTo(7);
        assertThatThrownBy(() -> object.integer("half")).hasMessage("the field half must be an integer");
        assertThatThrownBy(() -> object.requiredText("none")).hasMessage("the field none is missing");
    }
}
