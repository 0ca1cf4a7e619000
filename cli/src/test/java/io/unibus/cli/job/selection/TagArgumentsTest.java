package io.unibus.cli.job.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TagArgumentsTest {
    @Test
    void valueIsAllAfterTheFirstEqualsSign() {
        assertThat(TagArguments.parse(List.of("order=4711", "url=/?a=b, c", "order=4711")))
                .isEqualTo(Map.of("order", "4711", "url", "/?a=b, c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "order", "order=", "order:4711"})
    void tagWithoutAValueIsRefused(String text) {
        assertThatThrownBy(() -> TagArguments.parse(List.of(text))).hasMessageContaining("--tag order=4711");
    }

    @Test
    void secondValueOfANameIsRefused() {
        assertThatThrownBy(() -> TagArguments.parse(List.of("order=1", "order=2")))
                .hasMessageContaining("only one value");
    }
}
