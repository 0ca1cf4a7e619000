package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Writes messages of JSON-RPC, each as one line. Thread-safe; its monitor keeps other writers out. */
final class RpcOutput {
    private final OutputStream output;
    private volatile boolean isBroken;

    RpcOutput(OutputStream output) {
        this.output = output;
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
