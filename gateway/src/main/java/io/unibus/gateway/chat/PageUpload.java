package io.unibus.gateway.chat;

import io.unibus.client.file.ContentSpool;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.StoredFile;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Stores the body of a request as a file. The query is a JSON object with {@code room}, {@code name} and perhaps {@code type}. The answer
 * is lines of JSON: the {@code percent} that a node has, and last a {@code result} or an {@code error}. For the thread of its exchange.
 */
final class PageUpload {
    static final String PATH = "/api/upload";

    private final Gateway gateway;
    private final Exchange exchange;
    private long reported = -1;

    PageUpload(Gateway gateway, Exchange exchange) {
        this.gateway = gateway;
        this.exchange = exchange;
    }

    void run() throws IOException, InterruptedException {
        try (ContentSpool spool = new ContentSpool()) {
            exchange.body().transferTo(spool);
            write(Json.object().with("result", FileViews.file(storeUnlessGone(spool))));
        } catch (ExecutionException e) {
            fail(Objects.requireNonNullElse(e.getCause(), e));
        } catch (IOException e) {
            fail(e);
        } catch (CancellationException e) {
            exchange.abort();
        }
    }

    /** Stores the file on this thread, which is interrupted when the user cancels. */
    private StoredFile storeUnlessGone(ContentSpool spool) throws ExecutionException, InterruptedException {
        FutureTask<StoredFile> task = new FutureTask<>(() -> store(spool));
        exchange.onGone(() -> task.cancel(true));
        task.run();
        return task.get();
    }

    private StoredFile store(ContentSpool spool) {
        JsonMap params = Json.parse(URLDecoder.decode(exchange.query(), StandardCharsets.UTF_8)
                                .getBytes(StandardCharsets.UTF_8))
                        instanceof JsonMap object
                ? object
                : Json.object();
        FileUpload upload = FileUpload.of(params.requiredText("name"), spool.size(), spool::open)
                .progress(this::report);
        Optional<MessageType> type = params.text("type")
                .filter(given -> !given.isEmpty() && given.length() <= MessageType.MAX_LENGTH)
                .map(MessageType::new);
        return gateway.room(params.requiredText("room"))
                .files()
                .put(type.map(upload::type).orElse(upload));
    }

    private void report(long done, long total) {
        long percent = 100 * done / Math.max(1, total);
        if (percent != reported) {
            reported = percent;
            try {
                write(Json.object().with("percent", percent));
            } catch (IOException e) {
                exchange.abort();
            }
        }
    }

    private void fail(Throwable failure) throws IOException {
        write(Json.object().with("error", GatewayException.of(failure).toJson()));
    }

    private void write(JsonMap line) throws IOException {
        if (!exchange.isStarted()) {
            exchange.setHeader("Content-Type", "application/x-ndjson");
            exchange.start(200);
        }
        exchange.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
