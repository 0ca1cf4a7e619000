package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.LineInput;
import io.unibus.gateway.view.Content;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The program at a gateway's pipes. Sorts the lines that it reads by their request. Params are JSON with single quotes. */
final class PipeProgram implements AutoCloseable {
    private final OutputStream requests;
    private final Map<Json, BlockingQueue<JsonMap>> lines = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private long lastId;

    PipeProgram(OutputStream requests, InputStream answers) {
        this.requests = requests;
        Thread reader = new Thread(() -> read(answers), "program-reader");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(InputStream answers) {
        try (answers) {
            LineInput input = new LineInput(answers, Content.LINE_BYTES);
            for (Optional<LineInput.Line> line = input.next(); line.isPresent(); line = input.next()) {
                JsonMap message = (JsonMap) Json.parse(line.get().bytes());
                of(message.get("id")
                                .or(() -> message.object("params").flatMap(params -> params.get("stream")))
                                .orElseThrow())
                        .add(message);
            }
            ended.complete(true);
        } catch (ClosedChannelException e) {
            // The test has closed its socket.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the end of the gateway's output. */
    CompletableFuture<Boolean> ended() {
        return ended;
    }

    /** Returns the lines of a request that were not taken yet. */
    BlockingQueue<JsonMap> of(Json id) {
        return lines.computeIfAbsent(id, first -> new LinkedBlockingQueue<>());
    }

    void write(byte[] line) throws IOException {
        requests.write(line);
        requests.write('\n');
        requests.flush();
    }

    Json begin(String method, String params) throws IOException {
        write(line("'id':" + ++lastId + ",", method, params));
        return Json.of(lastId);
    }

    void tell(String method, Json stream, String params) throws IOException {
        write(line("", method, "'stream':" + stream + (params.isEmpty() ? "" : "," + params)));
    }

    static byte[] line(String id, String method, String params) {
        return ("{'jsonrpc':'2.0'," + id + "'method':'" + method + "','params':{" + params + "}}")
                .replace('\'', '"')
                .getBytes(UTF_8);
    }

    JsonMap ask(String method, String params) throws Exception {
        return result(begin(method, params));
    }

    Json open(String method, String params) throws Exception {
        Json id = begin(method, params);
        notification(id, "open");
        return id;
    }

    JsonMap result(Json id) throws InterruptedException {
        return next(id, "result");
    }

    /** Returns the data of the error that comes next. */
    JsonMap error(Json id) throws InterruptedException {
        return next(id, "error").object("data").orElseThrow();
    }

    String errorCode(Json id) throws InterruptedException {
        return error(id).requiredText("code");
    }

    JsonMap item(Json stream) throws InterruptedException {
        return notification(stream, "item").object("value").orElseThrow();
    }

    String text(Json stream) throws InterruptedException {
        return item(stream).requiredText("text");
    }

    JsonMap notification(Json stream, String method) throws InterruptedException {
        JsonMap line = next(stream);
        assertThat(line.text("method")).as("%s", line).contains(method);
        return line.object("params").orElseThrow();
    }

    private JsonMap next(Json id, String field) throws InterruptedException {
        JsonMap line = next(id);
        return line.object(field).orElseThrow(() -> new AssertionError("no " + field + " in " + line));
    }

    JsonMap next(Json id) throws InterruptedException {
        return Objects.requireNonNull(of(id).poll(HangLimit.SECONDS, TimeUnit.SECONDS), "no line for " + id);
    }

    /** Ends the gateway's input. */
    @Override
    public void close() throws IOException {
        requests.close();
    }
}
