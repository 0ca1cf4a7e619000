package io.unibus.cli.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.mcp.rooms.RoomsServer;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** An MCP host with a {@link RoomsServer} in this process. Arguments are JSON with single quotes. Closing it ends the server. */
final class RoomsHost implements AutoCloseable {
    private final Pipe requests = Pipe.open();
    private final Pipe answers = Pipe.open();
    private final BufferedReader lines = new BufferedReader(Channels.newReader(answers.source(), UTF_8));
    private final Map<Long, JsonMap> results = new HashMap<>();
    private final Thread thread;
    private long lastId;

    RoomsHost(Function<ClientListener, UnibusClient> connector, String... rooms) throws IOException {
        thread = new Thread(() -> serve(connector, List.of(rooms)), "rooms-server");
        thread.start();
    }

    private void serve(Function<ClientListener, UnibusClient> connector, List<String> rooms) {
        OutputStream output = Channels.newOutputStream(answers.sink());
        try (RoomsServer server = new RoomsServer(connector, rooms, true, "0", output, line -> {})) {
            server.serve(Channels.newInputStream(requests.source()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(String method, String fields) throws IOException {
        String line = "{'jsonrpc':'2.0','method':'" + method + "'," + fields + "}\n";
        requests.sink().write(ByteBuffer.wrap(line.replace('\'', '"').getBytes(UTF_8)));
    }

    /** Calls a tool without waiting, and returns the id of the request. */
    long begin(String tool, String arguments) throws IOException {
        write("tools/call", "'id':" + ++lastId + ",'params':{'name':'" + tool + "','arguments':{" + arguments + "}}");
        return lastId;
    }

    /** Returns what the model reads of a result, after checking whether it is an error. */
    JsonMap await(long id, boolean isError) throws IOException {
        while (!results.containsKey(id)) {
            JsonMap answer = (JsonMap) Json.parse(lines.readLine());
            results.put(answer.requiredInteger("id"), answer.object("result").orElseThrow());
        }
        JsonMap result = Objects.requireNonNull(results.remove(id));
        JsonMap shown = (JsonMap) Json.parse(((JsonMap) result.array("content").get(0)).requiredText("text"));
        assertThat(result.bool("isError").orElse(false))
                .as("%s is an error", shown)
                .isEqualTo(isError);
        assertThat(result.object("structuredContent")).isEqualTo(isError ? Optional.empty() : Optional.of(shown));
        return shown;
    }

    JsonMap use(String tool, String arguments) throws IOException {
        return await(begin(tool, arguments), false);
    }

    JsonMap fail(String tool, String arguments) throws IOException {
        return await(begin(tool, arguments), true);
    }

    @Override
    public void close() throws IOException {
        requests.sink().close();
        try {
            thread.join(HangLimit.MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        requests.source().close();
        answers.sink().close();
        lines.close();
        assertThat(thread.isAlive()).as("the server outlives its input").isFalse();
    }
}
