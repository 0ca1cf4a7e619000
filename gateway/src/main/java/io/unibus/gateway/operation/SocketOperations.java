package io.unibus.gateway.operation;

import io.unibus.client.call.CallPart;
import io.unibus.client.file.RoomFiles;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.Operation;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.UnaryOperator;

/** The methods of a program at a socket, which may have other files than the gateway, and may be invisible to it. */
public final class SocketOperations {
    private final UnaryOperator<JsonMap> onHello;

    /** Takes a function from the params of {@code hello} to the further fields of its result. */
    public SocketOperations(UnaryOperator<JsonMap> onHello) {
        this.onHello = onHello;
    }

    /** Returns a method, or throws {@code unknown-method}. */
    public Operation find(String name) {
        return switch (name) {
            case "hello" -> new Operation(OpenRequest.Kind.SHORT, Operation.Place.WORKER, this::hello);
            case "pulse" ->
                new Operation(
                        OpenRequest.Kind.SHORT,
                        Operation.Place.AT_ONCE,
                        (request, params) -> request.succeed(Json.object()));
            case "stage" ->
                new Operation(
                        OpenRequest.Kind.STREAM,
                        Operation.Place.STAGES,
                        (request, params) -> StagedFile.open(request),
                        (request, params) -> request.expectParts());
            case "files.get" ->
                new Operation(OpenRequest.Kind.WAITING, Operation.Place.OWN_THREAD, SocketOperations::describeFile);
            case "files.read" ->
                new Operation(OpenRequest.Kind.STREAM, Operation.Place.OWN_THREAD, SocketOperations::readFile);
            default -> Operations.find(name);
        };
    }

    private void hello(OpenRequest request, JsonMap params) {
        request.succeed(Operations.hello(request, params).with("stages", true).withAll(onHello.apply(params)));
    }

    private static void describeFile(OpenRequest request, JsonMap params) {
        FileOperations.get(request, params, file -> FileViews.file(file).with("safe_name", file.safeName()));
    }

    private static void readFile(OpenRequest request, JsonMap params) {
        ResumedRead read = new ResumedRead(params.text("kept").orElse(""));
        FileOperations.read(request, params, read::open, read::view);
    }

    /** A read that leaves out the first parts of a file, as far as the program has them. Used by one thread. */
    private static final class ResumedRead {
        private final ByteBuffer keptHashes;
        private long offset;

        ResumedRead(String kept) {
            try {
                keptHashes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(kept));
            } catch (IllegalArgumentException e) {
                throw GatewayException.invalidParams("the field kept must be base64url");
            }
        }

        InputStream open(RoomFiles files, String name) {
            return files.open(name, this::skipIfKept);
        }

        private boolean skipIfKept(byte[] hash) {
            byte[] kept = new byte[Math.min(hash.length, keptHashes.remaining())];
            keptHashes.get(kept);
            if (!Arrays.equals(hash, kept)) {
                return false;
            }
            offset += FileOperations.PART_BYTES;
            return true;
        }

        Item view(CallPart part) {
            Item plain = JsonViews.part(part);
            Item placed = new Item(plain.value().with("offset", offset), plain.bytes());
            offset += plain.bytes();
            return placed;
        }
    }
}
