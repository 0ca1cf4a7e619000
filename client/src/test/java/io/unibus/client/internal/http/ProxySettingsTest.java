package io.unibus.client.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxySettingsTest {
    private static final URI NODE = URI.create("https://bus.test");

    private final Map<String, String> environment = new HashMap<>(Map.of("HTTPS_PROXY", "upper:1"));
    private final Properties properties = new Properties();
    private Proxy ofJava = Proxy.NO_PROXY;
    private final ProxySettings settings = new ProxySettings(environment, properties, url -> List.of(ofJava));

    private String proxyOf(String url) {
        return settings.proxyFor(URI.create(url))
                .map(proxy -> proxy.address().getHostString())
                .orElse("none");
    }

    @Test
    void eachSchemeHasItsVariableAndLowerCaseWins() {
        assertThat(proxyOf("wss://bus.test/bus")).isEqualTo("upper");
        assertThat(proxyOf("http://bus.test")).isEqualTo("none");
        environment.putAll(Map.of("https_proxy", "lower:1", "http_proxy", "", "HTTP_PROXY", "plain:1"));
        assertThat(proxyOf("HTTPS://bus.test")).isEqualTo("lower");
        assertThat(proxyOf("ws://bus.test/bus")).isEqualTo("plain");
    }

    @ParameterizedTest
    @CsvSource({
        "http://a:b@my_proxy:3128/, my_proxy:3128, a:b",
        "a:p@s/s+#%@p, p:80, a:p@s/s+#%",
        "HTTP://d%5Ca:%24%C3%A4ö@[fd00::1]:8, [fd00::1]:8, d\\a:$äö",
        "http://token@p:1, p:1, token:"
    })
    void passwordIsDecodedAndNeverShown(String value, String address, String login) {
        environment.put("HTTPS_PROXY", value);
        HttpProxy proxy = settings.proxyFor(NODE).orElseThrow();
        assertThat(proxy).hasToString("the proxy " + address);
        assertThat(proxy.authorization())
                .contains("Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://a:secret@p:1", "https://a:secret@p", "http://a:secret", "a:secret@p:99999"})
    void unusableVariableIsNamedWithoutItsValue(String value) {
        environment.put("HTTPS_PROXY", value);
        assertThat(settings.proxyFor(NODE)).isEmpty();
        assertThat(settings.problemFor(NODE).orElseThrow())
                .contains("HTTPS_PROXY")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "'', localhost, none",
        "'', 127.8.9.1, none",
        "'', [::1], none",
        "'', 127.test, upper",
        "'', bus.test., upper",
        "*, bus.test, none",
        "'a, BUS.test', n.bus.test, none",
        ".bus.test, bus.test, none",
        "*.test, bus.test, none",
        "bus.test, omnibus.test, upper",
        "bus.test:443, bus.test, none",
        "bus.test:443, bus.test:1, upper",
        "10.0.0.0/9, 10.127.0.1, none",
        "10.0.0.0/9, 10.128.0.1, upper",
        "0.1, 10.0.0.1, upper",
        "fd00::/8, [fd12::1], none",
        "[fd00:0::1]:443, [fd00::1], none",
        "'10.0.0.1/99,x:y,,/', 10.0.0.1, upper"
    })
    void loopbackAndListedHostsAreReachedDirectly(String list, String host, String expected) {
        environment.put("NO_PROXY", list);
        assertThat(proxyOf("https://" + host)).isEqualTo(expected);
    }

    @Test
    void propertiesOfJavaWinAlsoWithTheirExceptions() {
        properties.putAll(Map.of("https.proxyHost", "java", "https.proxyUser", "a", "https.proxyPassword", "b"));
        assertThat(settings.proxyFor(NODE)).isEmpty();
        ofJava = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved("java", 1));
        assertThat(proxyOf("wss://bus.test/bus")).isEqualTo("java");
        assertThat(settings.proxyFor(NODE).orElseThrow().authorization()).contains("Basic YTpi");
        assertThat(proxyOf("https://localhost")).isEqualTo("none");
    }
}
