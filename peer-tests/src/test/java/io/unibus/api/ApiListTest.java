package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ApiList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which changes of a type count as breaks. Each nested type stands for a version of {@link Released}. */
public final class ApiListTest {
    private static final String NAME = "Listener";

    private final ApiList released = ApiList.parse(
            ApiList.parse("").textFor(api(Released.class), api(Released.class)).replace("  new ", "  0.1 "));

    public interface Released {
        void opened(String name);
    }

    public interface WithOtherParameter {
        void opened(CharSequence name);
    }

    @FunctionalInterface
    public interface Handler {
        void handle(String name);
    }

    public interface WithAbstractMethod extends Handler {
        void closed();
    }

    public interface WithDefaults {
        default void opened(String name) {}

        default void closed() {}
    }

    public interface WithHiddenType {
        List<? extends Hidden> all();
    }

    interface Hidden {}

    @Test
    void argumentMayBecomeOptionalButNotRequired() {
        ApiList list = ApiList.parse("send\n  0.2 must pass room\n  0.2 returns None\n");
        SortedSet<String> lines = new TreeSet<>(List.of("must pass text", "returns None"));

        assertThat(list.breaks(new TreeMap<>(Map.of("send", lines, "added", lines))))
                .containsExactly("send has a new required argument: programs must pass text");
    }

    @Test
    void changedSignatureIsABreak() {
        assertThat(released.breaks(api(WithOtherParameter.class))).contains("Listener has lost: void opened(String)");
    }

    @Test
    void removedTypeIsABreak() {
        assertThat(released.breaks(new TreeMap<>())).contains("Listener has lost: is an interface");
    }

    @Test
    void secondAbstractMethodOfAFunctionIsABreak() {
        assertThat(api(Handler.class).get(NAME)).contains("is a function void(String)");
        assertThat(api(WithAbstractMethod.class).get(NAME)).noneMatch(line -> line.startsWith("is a function"));
    }

    @Test
    void releasedLineStaysAndAdditionIsLeftOutIfTheDocsShowNeither() {
        assertThat(released.textFor(api(WithDefaults.class), Map.of()))
                .isEqualTo("\nListener\n  0.1 is an interface\n  0.1 void opened(String)\n");
    }

    @Test
    void additionIsListedAsNewAndMayBeTakenBack() {
        assertThat(released.breaks(api(WithDefaults.class))).isEmpty();
        String extended = released.textFor(api(WithDefaults.class), api(WithDefaults.class));

        assertThat(extended).contains("  new void closed()", "  0.1 void opened(String)");
        assertThat(ApiList.parse(extended).breaks(api(Released.class))).noneMatch(line -> line.contains("closed"));
    }

    @Test
    void signatureMayNotHaveAHiddenType() {
        assertThatThrownBy(() -> api(WithHiddenType.class)).hasMessageContaining("Hidden is internal or not public");
    }

    private static SortedMap<String, SortedSet<String>> api(Class<?> version) {
        return new TreeMap<>(Map.of(NAME, ApiScanner.scan(List.of(version)).get(version.getName())));
    }
}
