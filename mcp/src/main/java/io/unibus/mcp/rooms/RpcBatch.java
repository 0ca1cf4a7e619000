package io.unibus.mcp.rooms;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the responses to a batch, and writes them as one array when all its messages are handled. Thread-safe. */
final class RpcBatch {
    static final int MAX_MESSAGES = 100;

    private final RpcOutput output;

    @GuardedBy("output")
    private final List<JsonMap> responses = new ArrayList<>();

    @GuardedBy("output")
    private int unsettled;

    RpcBatch(RpcOutput output, int messages) {
        this.output = output;
        this.unsettled = messages;
    }

    /** Takes the outcome of one message. A notification or a cancelled request has no response. */
    void settle(Optional<JsonMap> response) {
        synchronized (output) {
            response.ifPresent(responses::add);
            if (--unsettled == 0 && !responses.isEmpty()) {
                output.write(Json.array(responses));
            }
        }
    }
}
