package io.unibus.gateway.chat;

import io.unibus.client.ClientException;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Streams stored files to the browser. A browser sends no key with a download, so the page first asks for a link, which works once.
 * Thread-safe.
 */
final class PageDownloads {
    static final String PATH = "/api/download";

    private static final long LINK_SECONDS = 300;
    private static final int PART_BYTES = 256 << 10;

    private final Map<String, Supplier<InputStream>> links = new ConcurrentHashMap<>();

    /** Returns the {@code url} of a file, and the {@code size} that its sender has signed. */
    JsonMap link(RoomFiles files, String id) {
        StoredFile file = files.find(id);
        String secret = UUID.randomUUID().toString();
        links.put(secret, () -> files.open(file.id()));
        CompletableFuture.delayedExecutor(LINK_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> links.remove(secret));
        return Json.object().with("url", PATH + "?" + secret).with("size", file.size());
    }

    /** Sends a file as bytes that no browser displays. A failure breaks the connection, so that no part passes for the file. */
    void serve(Exchange exchange) throws IOException {
        Supplier<InputStream> file = links.remove(exchange.query());
        if (file == null) {
            throw new HttpProblem(404, "not-found", "This link has been used or has expired: press Download again.");
        }
        try (InputStream content = file.get()) {
            exchange.setHeader("Content-Type", "application/octet-stream");
            exchange.setHeader("Content-Disposition", "attachment");
            exchange.start(200);
            for (byte[] part = content.readNBytes(PART_BYTES); part.length > 0; part = content.readNBytes(PART_BYTES)) {
                exchange.write(part);
            }
        } catch (ClientException e) {
            GatewayException failure = GatewayException.of(e);
            throw new HttpProblem(502, failure.code(), failure.getMessage());
        }
    }
}
