package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.protocol.frame.MessageType;
import java.util.Optional;

/** The start of a response in a call. */
record ResponseHead(int status, RelayedHeaders headers) {
    static final MessageType TYPE = new MessageType("application/json");

    private static final int MAX_BYTES = 64 << 10;

    /**
     * Reads the first part of a reply.
     *
     * @throws CallException when it is no head
     */
    static ResponseHead read(Optional<CallPart> first) {
        byte[] bytes = first.map(CallPart::bytes)
                .filter(all -> all.length <= MAX_BYTES)
                .orElseThrow(ResponseHead::malformed);
        try {
            if (Json.parse(bytes) instanceof JsonMap head) {
                long status = head.requiredInteger("status");
                if (status >= 200 && status <= 599) {
                    return new ResponseHead((int) status, RelayedHeaders.read(head));
                }
            }
        } catch (MalformedJsonException e) {
            throw malformed();
        }
        throw malformed();
    }

    private static CallException malformed() {
        return new CallException(CallException.FAILED, "the worker does not answer like `unibus mcp expose --http`");
    }

    byte[] toBytes() {
        return headers.addTo(Json.object().with("status", status)).toBytes();
    }

    boolean isEventStream() {
        return headers.values().getOrDefault("content-type", "").startsWith("text/event-stream");
    }
}
