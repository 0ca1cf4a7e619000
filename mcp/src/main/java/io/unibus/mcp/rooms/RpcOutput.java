package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;

/** Writes messages of JSON-RPC, each as one line. Thread-safe; its monitor keeps other writers out. */
final class RpcOutput {
    private static final JsonMap MESSAGE = Json.object().with("jsonrpc", "2.0");

    private final OutputStream output;
    private volatile boolean isBroken;

    RpcOutput(OutputStream output) {
        this.output = output;
    }

    static JsonMap result(Json id, JsonMap result) {
        return MESSAGE.with("id", id).with("result", result);
    }

    /** Returns an error response. Where the id is unknown, MCP leaves it out. */
    static JsonMap error(Optional<Json> id, RpcException error) {
        return id.map(known -> MESSAGE.with("id", known)).orElse(MESSAGE).with("error", error.toJson());
    }

    void notification(String method, JsonMap params) {
        write(MESSAGE.with("method", method).with("params", params));
    }

    synchronized void write(Json message) {
        byte[] json = message.toBytes();
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        try {
            output.write(line);
            output.flush();
        } catch (IOException e) {
            isBroken = true;
        }
    }

    /** Returns whether a write has failed, so that nobody reads. */
    boolean isBroken() {
        return isBroken;
    }
}
