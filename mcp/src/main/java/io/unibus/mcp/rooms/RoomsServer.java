package io.unibus.mcp.rooms;

import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.json.LineInput;
import io.unibus.gateway.json.MalformedJsonException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An MCP server on a pair of streams, whose tools use rooms. A request that names revision
 * 2026-07-28 in its {@code _meta} is answered in that revision, any other as after the handshake of 2025-11-25. It serves once,
 * and is closed by its creator.
 */
public final class RoomsServer implements AutoCloseable {
    /** The longest line: the largest message with each byte as an escape, and the other fields. */
    static final int MAX_LINE_BYTES = 6 << 20;

    private static final String STATELESS_REVISION = "2026-07-28";
    private static final Json STATELESS_REVISIONS = Json.array(List.of(Json.of(STATELESS_REVISION)));

    /** The only revision that has batches. */
    private static final String BATCH_REVISION = "2025-03-26";

    /** The revisions with a handshake, newest first. The older ones differ only by batches, and by fields that their clients ignore. */
    private static final List<String> HANDSHAKE_REVISIONS =
            List.of("2025-11-25", "2025-06-18", BATCH_REVISION, "2024-11-05");

    private static final String META_PREFIX = "io.modelcontextprotocol/";
    private static final JsonMap CAPABILITIES = Json.object().with("tools", Json.object());
    private static final JsonMap CACHING =
            Json.object().with("ttlMs", Duration.ofHours(1).toMillis()).with("cacheScope", "public");

    private final JsonMap serverInfo;
    private final RoomAccess access;
    private final ToolCatalog tools;
    private final RpcOutput output;
    private final RunningCalls calls;
    private boolean takesBatches;

    /**
     * @param connector connects a client with this listener; called again after it has failed
     * @param rooms the subjects or ids of the only rooms that the tools may use; empty for all of the identity
     * @param allowsSignals whether a model may send signals, which jobs may take for a person's approval
     * @param version of unibus
     * @param log takes lines for people
     */
    public RoomsServer(
            Function<ClientListener, UnibusClient> connector,
            List<String> rooms,
            boolean allowsSignals,
            String version,
            OutputStream output,
            Consumer<String> log) {
        this.serverInfo = Json.object()
                .with("name", "unibus")
                .with("title", "unibus rooms")
                .with("version", version);
        this.access = new RoomAccess(connector, rooms, log);
        this.tools = new ToolCatalog(access, allowsSignals);
        this.output = new RpcOutput(output);
        this.calls = new RunningCalls(this.output, System::nanoTime);
    }

    /** Answers requests until the input ends, or the output has failed. It does not wait for the bus before it answers. */
    public void serve(InputStream input) throws IOException {
        access.start();
        calls.start();
        LineInput lines = new LineInput(input, MAX_LINE_BYTES);
        boolean hasInput = true;
        while (hasInput && !output.isBroken()) {
            hasInput =
                    JsonRpc.serveNext(lines, (value, bytes) -> handle(value), (line, code, why) -> refuse(code, why));
        }
    }

    private void refuse(int code, String reason) {
        output.write(JsonRpc.error(Optional.empty(), new RpcException(code, reason).toJson()));
    }

    private void handle(Json value) {
        if (!takesBatches || !(value instanceof Json.Array array)) {
            handleMessage(value, response -> response.ifPresent(output::write));
        } else if (array.values().isEmpty() || array.values().size() > RpcBatch.MAX_MESSAGES) {
            refuse(JsonRpc.INVALID_REQUEST, "a batch has 1 to " + RpcBatch.MAX_MESSAGES + " messages");
        } else {
            RpcBatch batch = new RpcBatch(output, array.values().size());
            array.values().forEach(message -> handleMessage(message, batch::settle));
        }
    }

    /** Handles a message, and calls {@code reply} exactly once, with the response if there is one. */
    private void handleMessage(Json value, Consumer<Optional<JsonMap>> reply) {
        JsonMap message = value instanceof JsonMap object ? object : Json.object();
        Optional<Json> id = message.get("id").filter(RoomsServer::isIdentifier);
        try {
            dispatch(message, id, reply);
        } catch (RpcException e) {
            reply.accept(Optional.of(JsonRpc.error(id, e.toJson())));
        } catch (MalformedJsonException e) {
            RpcException error = new RpcException(JsonRpc.INVALID_PARAMS, e.getMessage());
            reply.accept(id.map(request -> JsonRpc.error(Optional.of(request), error.toJson())));
        }
    }

    private static boolean isIdentifier(Json value) {
        return value instanceof Json.Text || value instanceof Json.Decimal;
    }

    private void dispatch(JsonMap message, Optional<Json> id, Consumer<Optional<JsonMap>> reply) {
        if (message.get("result").isPresent() || message.get("error").isPresent()) {
            reply.accept(Optional.empty()); // a response, although this server asks nothing
            return;
        }
        Optional<String> method = JsonRpc.methodOf(message, RoomsServer::isIdentifier);
        if (method.isEmpty()) {
            throw new RpcException(
                    JsonRpc.INVALID_REQUEST,
                    "a request is an object with \"jsonrpc\": \"2.0\", a method, and a string or a number as its id; "
                            + "only the revision " + BATCH_REVISION + " has batches");
        }
        JsonMap params = message.object("params").orElse(Json.object());
        if (id.isPresent()) {
            answer(id.get(), method.get(), params, reply);
            return;
        }
        if (method.get().equals("notifications/cancelled")) {
            params.get("requestId").ifPresent(calls::cancel);
        }
        reply.accept(Optional.empty());
    }

    private void answer(Json id, String method, JsonMap params, Consumer<Optional<JsonMap>> reply) {
        JsonMap meta = params.object("_meta").orElse(Json.object());
        boolean isStateless = isStateless(meta);
        Consumer<Optional<JsonMap>> answer = outcome ->
                reply.accept(outcome.map(result -> JsonRpc.result(id, isStateless ? stamped(result) : result)));
        if (method.equals("tools/call")) {
            calls.begin(id, meta.get("progressToken").filter(RoomsServer::isIdentifier), work(params), answer);
        } else {
            answer.accept(Optional.of(isStateless ? statelessResult(method) : handshakeResult(method, params)));
        }
    }

    /** Returns whether a request names its own revision, and refuses it if that is unknown or the request is incomplete. */
    private static boolean isStateless(JsonMap meta) {
        Optional<String> revision = meta.text(META_PREFIX + "protocolVersion");
        if (revision.isEmpty()) {
            return false;
        }
        if (!revision.get().equals(STATELESS_REVISION)) {
            throw new RpcException(
                    RpcException.UNSUPPORTED_VERSION,
                    "Unsupported protocol version",
                    Json.object().with("supported", STATELESS_REVISIONS).with("requested", revision.get()));
        }
        if (meta.object(META_PREFIX + "clientCapabilities").isEmpty()) {
            throw new RpcException(JsonRpc.INVALID_PARAMS, "_meta needs " + META_PREFIX + "clientCapabilities");
        }
        return true;
    }

    private JsonMap stamped(JsonMap result) {
        return result.with("resultType", "complete")
                .with("_meta", Json.object().with(META_PREFIX + "serverInfo", serverInfo));
    }

    private JsonMap statelessResult(String method) {
        return switch (method) {
            case "server/discover" ->
                introduction().with("supportedVersions", STATELESS_REVISIONS).withAll(CACHING);
            case "tools/list" -> toolList().withAll(CACHING);
            default -> throw unknownMethod();
        };
    }

    private JsonMap handshakeResult(String method, JsonMap params) {
        return switch (method) {
            case "initialize" -> {
                String wanted = params.requiredText("protocolVersion");
                takesBatches = wanted.equals(BATCH_REVISION);
                yield introduction()
                        .with(
                                "protocolVersion",
                                HANDSHAKE_REVISIONS.contains(wanted) ? wanted : HANDSHAKE_REVISIONS.get(0))
                        .with("serverInfo", serverInfo);
            }
            case "ping" -> Json.object();
            case "tools/list" -> toolList();
            default -> throw unknownMethod();
        };
    }

    private JsonMap introduction() {
        return Json.object().with("capabilities", CAPABILITIES).with("instructions", tools.instructions());
    }

    private JsonMap toolList() {
        return Json.object().with("tools", Json.array(tools.list()));
    }

    private static RpcException unknownMethod() {
        return new RpcException(JsonRpc.METHOD_NOT_FOUND, "Method not found");
    }

    private RunningCalls.Work work(JsonMap params) {
        String name = params.requiredText("name");
        JsonMap arguments = params.object("arguments").orElse(Json.object());
        if (!tools.names().contains(name)) {
            throw new RpcException(
                    JsonRpc.INVALID_PARAMS, "there is no such tool, only " + String.join(", ", tools.names()));
        }
        return clock -> tools.run(name, arguments, clock);
    }

    /** Cancels running tools, and closes the client. Any thread may call it. */
    public void abandon() {
        calls.abandon();
        access.close();
    }

    /** Lets running tools finish, and closes the client. */
    @Override
    public void close() {
        calls.close();
        access.close();
    }
}
