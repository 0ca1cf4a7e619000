package io.unibus.gateway.port.a2a;

import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.gateway.port.http.TargetServer;
import java.net.URL;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes an agent card name only what a caller reaches through its listener. */
final class CardRewriter {
    private static final String INTERFACES = "supportedInterfaces";
    private static final String BINDING = "protocolBinding";
    private static final String PUSH = "pushNotifications";
    private static final Set<String> CARRIED = Set.of("JSONRPC", "HTTP+JSON");
    private static final Pattern URL = Pattern.compile(
            "(?i)(?<origin>(?<scheme>https?)://(?<host>\\[[^]]*]|[^:/?#]+)(?::(?<port>\\d+))?)(?<rest>(?<path>/[^?#]*|)(?:[?#].*)?)");
    private static final Pattern THIS_MACHINE = Pattern.compile("(?i)localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1?]");

    private final TargetServer server;
    private final String listener;
    private final JsonMap card;

    /** @param listener the origin of the caller's listener */
    CardRewriter(TargetServer server, String listener, JsonMap card) {
        this.server = server;
        this.listener = listener;
        this.card = card;
    }

    /**
     * Returns an equal card if it fits already, and otherwise one without signatures.
     *
     * @throws MalformedJsonException when it is no card, or none of its interfaces is carried
     */
    JsonMap rewrite() {
        List<JsonMap> carried = carried(INTERFACES, BINDING);
        if (carried.isEmpty()) {
            throw new MalformedJsonException(
                    INTERFACES + " has no JSONRPC or HTTP+JSON interface below the exposed URL");
        }
        JsonMap moved = withOlderFields(card.with(INTERFACES, Json.array(carried)));
        JsonMap capabilities = card.object("capabilities").orElse(Json.object());
        return moved.equals(card) && !capabilities.bool(PUSH).orElse(false)
                ? card
                : moved.with("capabilities", capabilities.with(PUSH, false)).without("signatures");
    }

    /** Moves the addresses that a card may also have for clients of A2A 0.3. */
    private JsonMap withOlderFields(JsonMap current) {
        JsonMap moved = move(current, "preferredTransport")
                .orElseGet(() -> current.without("url").without("preferredTransport"));
        return card.get("additionalInterfaces").isEmpty()
                ? moved
                : moved.with("additionalInterfaces", Json.array(carried("additionalInterfaces", "transport")));
    }

    private List<JsonMap> carried(String list, String binding) {
        return entries(list).flatMap(entry -> move(entry, binding).stream()).toList();
    }

    private Stream<JsonMap> entries(String list) {
        return card.array(list).stream().filter(JsonMap.class::isInstance).map(JsonMap.class::cast);
    }

    private Optional<JsonMap> move(JsonMap entry, String binding) {
        return urlOf(entry, binding)
                .filter(url -> namesServer(url) || isPublicName(url))
                .filter(url -> server.contains(url.group("path")))
                .map(url -> entry.with("url", listener + url.group("rest")));
    }

    private static Optional<Matcher> urlOf(JsonMap entry, String binding) {
        return CARRIED.contains(entry.text(binding).orElse("JSONRPC").toUpperCase(Locale.ROOT))
                ? entry.text("url").map(URL::matcher).filter(Matcher::matches)
                : Optional.empty();
    }

    private boolean namesServer(Matcher url) {
        HttpTarget target = new HttpTarget(server.url());
        String port = Objects.requireNonNullElse(url.group("port"), defaultPort(url.group("scheme")));
        boolean hasPort = port.equals(Integer.toString(target.port()));
        boolean hasHost = url.group("host").equalsIgnoreCase(target.hostInUrl())
                || THIS_MACHINE.matcher(url.group("host")).matches();
        return (hasHost && hasPort) || url.group("origin").equalsIgnoreCase(listener);
    }

    private static String defaultPort(String scheme) {
        return scheme.equalsIgnoreCase("https") ? "443" : "80";
    }

    /** Takes the first address for the agent's own if none names the server, as with an agent in a container or behind a proxy. */
    private boolean isPublicName(Matcher url) {
        List<Matcher> all = entries(INTERFACES)
                .flatMap(entry -> urlOf(entry, BINDING).stream())
                .toList();
        return all.stream().noneMatch(this::namesServer)
                && all.get(0).group("origin").equalsIgnoreCase(url.group("origin"));
    }
}
