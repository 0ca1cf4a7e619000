package io.unibus.node.cli.monitor;

import io.unibus.cli.options.Peer;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.ProblemException;
import io.unibus.protocol.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends signed GET requests to any node of a cluster. Stays with the node that answered last, and learns of the others
 * from each status that it reads. Thread-safe.
 */
final class AdminReader {
    static final String STATUS = "/status";

    /** Limits what a faulty node can add. */
    private static final int MAX_NODES = 32;

    private final Peer admin;
    private final Map<URI, ControlPlaneClient> nodes = new LinkedHashMap<>();
    private URI preferred;

    AdminReader(Peer admin) {
        this.admin = admin;
        this.preferred = admin.node().url();
    }

    /**
     * Returns the body of the first good answer.
     *
     * @param target the path with its query, percent-encoded
     * @throws ClientException the refusal of a node; if none can serve, the problem of one that answers, if there is one
     */
    byte[] get(String target) {
        Optional<ClientException> failure = Optional.empty();
        for (Map.Entry<URI, ControlPlaneClient> node : inOrder()) {
            try {
                byte[] answer = node.getValue().request("GET", target, new byte[0]);
                prefer(node.getKey());
                if (target.equals(STATUS)) {
                    learnFrom(answer);
                }
                return answer;
            } catch (ProblemException e) {
                if (e.status() < 500 && e.status() != 421) { // 421: the node does not go by this name
                    throw e;
                }
                failure = Optional.of(e);
            } catch (ClientException e) {
                failure = failure.or(() -> Optional.of(e));
            }
        }
        throw failure.orElseThrow();
    }

    private synchronized List<Map.Entry<URI, ControlPlaneClient>> inOrder() {
        admin.node().urls().forEach(this::add);
        List<Map.Entry<URI, ControlPlaneClient>> ordered = new ArrayList<>();
        nodes.forEach((url, client) -> ordered.add(Map.entry(url, client)));
        Collections.rotate(ordered, -List.copyOf(nodes.keySet()).indexOf(preferred));
        return ordered;
    }

    private synchronized void prefer(URI node) {
        preferred = node;
    }

    private synchronized void learnFrom(byte[] status) {
        try {
            for (String text : JsonObject.parseAnswer(status).strings("urls")) {
                URI url = URI.create(text);
                boolean keepsTls = "https".equals(url.getScheme())
                        || !"https".equalsIgnoreCase(admin.node().url().getScheme());
                if (keepsTls && nodes.size() < MAX_NODES) {
                    add(url);
                }
            }
        } catch (IllegalArgumentException e) {
            // the nodes that are known remain
        }
    }

    private void add(URI url) {
        nodes.computeIfAbsent(
                url,
                it -> ControlPlaneClient.of(it, admin.identity(), admin.node().trust()));
    }
}
