package io.unibus.mcp.stdio;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.mcp.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The handshake, log level and subscriptions that a server has accepted, kept for the next server. A client of the revision
 * 2026-07-28 has none of them. Thread-safe.
 */
final class SessionSetup {
    private static final String SET_LEVEL = "logging/setLevel";
    private static final String SUBSCRIBE = "resources/subscribe";
    private static final Set<String> KEPT_METHODS = Set.of("initialize", SET_LEVEL, SUBSCRIBE);
    private static final List<String> LISTS = List.of("tools", "prompts", "resources");

    /**
     * The notifications that tell a client about a new server.
     *
     * @param isComplete false if something may have changed for which the client has no notification
     */
    record Changes(List<JsonMap> notifications, boolean isComplete) {}

    private record Handshake(RpcLine request, RpcLine response) {
        boolean agreesWith(RpcLine other, String field) {
            return response.valueAt("result", field).equals(other.valueAt("result", field));
        }

        boolean offers(String list) {
            return response.valueAt("result", "capabilities", list) instanceof JsonMap;
        }

        boolean announcesChangesOf(String list) {
            return response.valueAt("result", "capabilities", list, "listChanged")
                    .equals(Json.of(true));
        }
    }

    private volatile Optional<Handshake> handshake = Optional.empty();
    private volatile Optional<RpcLine> confirmation = Optional.empty();

    @GuardedBy("this")
    private final Map<Json, RpcLine> unanswered = new HashMap<>();

    @GuardedBy("this")
    private final Map<Json, RpcLine> subscriptions = new LinkedHashMap<>();

    @GuardedBy("this")
    private Optional<RpcLine> logLevel = Optional.empty();

    /** Keeps a message of the client if it belongs to the setup. */
    synchronized void fromClient(RpcLine line) {
        Envelope envelope = line.envelope();
        if (envelope.isInitialize()) {
            handshake = Optional.empty();
            confirmation = Optional.empty();
            logLevel = Optional.empty();
            subscriptions.clear();
        } else if (envelope.method().equals("notifications/initialized")) {
            confirmation = Optional.of(line);
        } else if (envelope.method().equals("resources/unsubscribe")) {
            Json uri = uriOf(line);
            subscriptions.remove(uri);
            unanswered
                    .values()
                    .removeIf(request -> request.envelope().method().equals(SUBSCRIBE)
                            && uriOf(request).equals(uri));
        }
        if (envelope.isRequest() && KEPT_METHODS.contains(envelope.method())) {
            unanswered.put(envelope.id(), line);
        }
    }

    /** Forgets a request that the bridge has failed, whose id the client may use again. */
    synchronized void forget(Json id) {
        unanswered.remove(id);
    }

    /** Notes a response of the server, before the client can see it. */
    synchronized void fromServer(RpcLine response) {
        RpcLine request = unanswered.remove(response.envelope().id());
        if (request != null && isResult(response)) {
            switch (request.envelope().method()) {
                case SUBSCRIBE -> subscriptions.put(uriOf(request), request);
                case SET_LEVEL -> logLevel = Optional.of(request);
                default -> handshake = Optional.of(new Handshake(request, response));
            }
        }
    }

    /**
     * Takes a new server as far as the client has come.
     *
     * @throws CallException when the client cannot continue with this server
     */
    Changes repeatIn(ClientSession session) throws InterruptedException {
        Handshake first = handshake.orElse(null);
        if (first == null) {
            return new Changes(List.of(), true);
        }
        RpcLine response = session.repeat(first.request());
        if (!isResult(response) || !first.agreesWith(response, "protocolVersion")) {
            throw new CallException(
                    CallException.FAILED, "the new MCP server refuses the handshake of the last: restart the client");
        }
        confirmation.ifPresent(line -> session.write(line.bytes()));
        boolean isComplete = first.agreesWith(response, "capabilities") && first.agreesWith(response, "instructions");
        for (RpcLine setting : settings()) {
            isComplete &= isResult(session.repeat(setting));
        }
        List<JsonMap> notifications = new ArrayList<>();
        for (String list : LISTS) {
            if (first.announcesChangesOf(list)) {
                notifications.add(notification(list + "/list_changed"));
            } else if (first.offers(list)) {
                isComplete = false;
            }
        }
        notifications.addAll(resourceUpdates());
        return new Changes(notifications, isComplete);
    }

    private synchronized List<RpcLine> settings() {
        return Stream.concat(logLevel.stream(), subscriptions.values().stream()).toList();
    }

    /** Returns the notifications that make the client read its subscribed resources again. */
    synchronized List<JsonMap> resourceUpdates() {
        return subscriptions.keySet().stream()
                .map(uri -> notification("resources/updated")
                        .with("params", Json.object().with("uri", uri)))
                .toList();
    }

    private static JsonMap notification(String name) {
        return JsonRpc.notification("notifications/" + name);
    }

    private static Json uriOf(RpcLine request) {
        return request.valueAt("params", "uri");
    }

    private static boolean isResult(RpcLine response) {
        return response.envelope().kind() == Envelope.Kind.RESULT;
    }
}
