package io.unibus.client.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the proxy for a URL of HTTP or a WebSocket: by Java's settings, or else by environment variables. Thread-safe. */
public final class ProxySettings {
    /** More lenient than {@link URI}: people omit the scheme, and do not escape their passwords. */
    private static final Pattern PROXY_URL = Pattern.compile("(?i)(?:http://|(?!\\w+://))(?:(?<login>.*)@)?"
            + "(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>\\d{1,5}))?/?");

    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int MAX_PORT = 65_535;

    private final Map<String, String> environment;
    private final Properties properties;
    private final Function<URI, List<Proxy>> selector;

    ProxySettings(Map<String, String> environment, Properties properties, Function<URI, List<Proxy>> selector) {
        this.environment = environment;
        this.properties = properties;
        this.selector = selector;
    }

    public static ProxySettings ofProcess() {
        ProxySelector selector = ProxySelector.getDefault();
        return new ProxySettings(
                System.getenv(), System.getProperties(), url -> selector == null ? List.of() : selector.select(url));
    }

    /** Returns the proxy for a URL; empty for a direct connection. */
    public Optional<HttpProxy> proxyFor(URI url) {
        if (ProxyExemptions.isLoopback(url.getHost())) {
            return Optional.empty();
        }
        return chosenByJava(url).or(() -> variableFor(url).flatMap(ProxySettings::parse));
    }

    /** Returns why the variable for a URL is ignored, without its value; empty if nothing is wrong with it. */
    Optional<String> problemFor(URI url) {
        return variableFor(url)
                .filter(value -> !ProxyExemptions.isLoopback(url.getHost())
                        && parse(value).isEmpty())
                .map(value -> schemeOf(url).toUpperCase(Locale.ROOT)
                        + "_PROXY is ignored, since it is not like http://[USER:PASSWORD@]HOST:PORT");
    }

    private Optional<HttpProxy> chosenByJava(URI url) {
        String scheme = schemeOf(url);
        Optional<String> authorization = Optional.ofNullable(properties.getProperty(scheme + ".proxyUser"))
                .map(user -> user + ":" + properties.getProperty(scheme + ".proxyPassword", ""))
                .map(login -> basic(login.getBytes(UTF_8)));
        return selector.apply(URI.create(scheme + "://" + url.getRawAuthority() + url.getRawPath())).stream()
                .findFirst()
                .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
                .map(proxy -> new HttpProxy((InetSocketAddress) proxy.address(), authorization));
    }

    private Optional<String> variableFor(URI url) {
        String scheme = schemeOf(url);
        int defaultPort = scheme.equals("https") ? HTTPS_PORT : HTTP_PORT;
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        return variable(scheme + "_proxy")
                .filter(value ->
                        properties.getProperty(scheme + ".proxyHost", "").isEmpty())
                .filter(value -> !ProxyExemptions.includes(variable("no_proxy").orElse(""), url.getHost(), port));
    }

    private Optional<String> variable(String name) {
        return Stream.of(name, name.toUpperCase(Locale.ROOT))
                .map(spelling -> environment.getOrDefault(spelling, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static String schemeOf(URI url) {
        return url.getScheme().toLowerCase(Locale.ROOT).replace("ws", "http");
    }

    private static Optional<HttpProxy> parse(String value) {
        Matcher url = PROXY_URL.matcher(value);
        if (!url.matches()) {
            return Optional.empty();
        }
        int port = url.group("port") == null ? HTTP_PORT : Integer.parseInt(url.group("port"));
        Optional<String> authorization = Optional.ofNullable(url.group("login"))
                .map(login -> basic(percentDecoded(login.contains(":") ? login : login + ":")));
        return port > MAX_PORT
                ? Optional.empty()
                : Optional.of(
                        new HttpProxy(InetSocketAddress.createUnresolved(url.group("host"), port), authorization));
    }

    private static byte[] percentDecoded(String text) {
        return ESCAPE.matcher(new String(text.getBytes(UTF_8), ISO_8859_1))
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))))
                .getBytes(ISO_8859_1);
    }

    private static String basic(byte[] login) {
        return "Basic " + Base64.getEncoder().encodeToString(login);
    }
}
