package io.unibus.gateway.operation;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.HandlerError;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.PartSink;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** The temporary copy of a file of a program that may name no path. It lasts as long as its stream. Thread-safe. */
final class StagedFile implements PartSink {
    private final Path path;

    /** Keeps a copy with a missing part from being used. */
    private volatile boolean isBroken;

    private StagedFile(Path path) {
        this.path = path;
    }

    static void open(OpenRequest request) {
        try {
            StagedFile file = new StagedFile(Files.createTempFile("unibus-staged-", ""));
            request.onEnd(file::delete);
            request.sendTo(file);
            request.items().open();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns the file that the param {@code staged} names; empty without that param. */
    static Optional<Path> find(OpenRequest request, JsonMap params) {
        return params.get("staged").filter(stream -> !stream.equals(Json.NULL)).map(stream -> {
            if (request.session().findSink(stream).orElse(null) instanceof StagedFile file && !file.isBroken) {
                return file.path;
            }
            throw GatewayException.invalidParams(
                    "the field staged names no open stream of stage that has all its parts");
        });
    }

    @Override
    public void send(Content part) {
        try {
            Files.write(path, part.bytes(), StandardOpenOption.APPEND);
        } catch (IOException e) {
            isBroken = true;
            throw failure(e);
        }
    }

    @Override
    public void finish(Optional<Content> last, Optional<HandlerError> error) {
        last.ifPresent(this::send);
    }

    @Override
    public boolean servesOtherRequests() {
        return true;
    }

    private void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static UncheckedIOException failure(IOException cause) {
        return new UncheckedIOException(new IOException(
                "the gateway cannot keep a copy of the file (" + cause.getMessage() + "): give it space in "
                        + System.getProperty("java.io.tmpdir"),
                cause));
    }
}
