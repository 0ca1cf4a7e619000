package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ConfigQuotingTest {
    @Test
    void readsTheMembersOfTheServersGreeting() {
        String info = "INFO {\"server_id\":\"NAB\",\"server_name\":\"a \\\"b\\\"\",\"port\":1,\"nonce\":\"x\"}";
        assertThat(JsonScanner.parse(info).string("server_id")).contains("NAB");
        assertThat(JsonScanner.parse(info).string("server_name")).contains("a \"b\"");
        assertThat(JsonScanner.parse(info).string("port")).isEmpty();
        assertThat(JsonScanner.parse(info).string("absent")).isEmpty();
    }

    @Test
    void decodesWhatTheServerEscapes() {
        String info = "{\"server_name\": \"r\\u0026d \\\\u0026\\t\", \"note\": \"\", \"error\": {}}";
        assertThat(JsonScanner.parse(info).string("server_name")).contains("r&d \\u0026\t");
        assertThat(JsonScanner.parse(info).string("note")).contains("");
        assertThat(JsonScanner.parse(info).hasObject("error")).isTrue();
        assertThat(JsonScanner.parse(info).hasObject("note")).isFalse();
        for (int end = 0; end < info.indexOf("\", "); end++) {
            assertThat(JsonScanner.parse(info.substring(0, end)).string("server_name"))
                    .isEmpty();
        }
    }

    @Test
    void quotesWhatWouldEndAString() {
        assertThat(ConfigQuoting.quoted("a\"b\\c")).isEqualTo("\"a\\\"b\\\\c\"");
        assertThatThrownBy(() -> ConfigQuoting.requirePlain("name", "a\nb"))
                .hasMessage("the name holds control characters");
    }

    @Test
    void readsThePortsFileOnceItIsWhole() {
        assertThat(ListenPorts.parse("{\"nats\":[\"nats://[::1]:37087\"],\"monitoring\":[\"http://127.0.0.1:44833\"]}"))
                .isEqualTo(Optional.of(new ListenPorts(37087, OptionalInt.of(44833), OptionalInt.empty())));
        assertThat(ListenPorts.parse("{\"nats\":[\"nats://10.0.0.1:1\",\"nats://10.0.0.2:1\"]}\n"))
                .isEqualTo(Optional.of(new ListenPorts(1, OptionalInt.empty(), OptionalInt.empty())));
        assertThat(ListenPorts.parse("{\"nats\":[\"nats://127.0.0.1:370")).isEmpty();
        assertThat(ListenPorts.parse("")).isEmpty();
    }

    @Test
    void namesPlatformsAsTheBuildDoes() {
        assertThat(NatsBinary.platform("Linux", "amd64")).isEqualTo("linux-amd64");
        assertThat(NatsBinary.platform("Linux", "aarch64")).isEqualTo("linux-arm64");
        assertThat(NatsBinary.platform("Mac OS X", "x86_64")).isEqualTo("darwin-amd64");
    }

    @Test
    void wildcardsAreReachedOnLoopback() {
        assertThat(new HostPort("0.0.0.0", 0).reachableFromHere(5)).hasToString("127.0.0.1:5");
        assertThat(new HostPort("::", 0).reachableFromHere(5)).hasToString("[::1]:5");
        assertThat(new HostPort("bus.example", 0).reachableFromHere(5)).hasToString("bus.example:5");
    }
}
