package io.unibus.cli.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** An MCP client's two pipes, and a server for it. */
final class McpPipes {
    /**
     * A server that appends what it reads to the file {@code $0}, and has a child. It answers a request with both pids and the
     * fields in {@code $1}, but for the methods in its {@code case}.
     */
    private static final String SERVER = """
            sleep 1800 >/dev/null &
            echo "listening for $CALLER_NAME"
            echo '{"id":1,"level":"info"}'
            echo 'a warning' >&2
            while IFS= read -r line; do
                printf '%s\\n' "$line" >>"$0"
                id=${line#*'"id":'}
                case $line in
                    *'"method":"hang"'*) ;;
                    *'"method":"die"'*) exit 3 ;;
                    *'"method":"mute"'*) exec >&- ;;
                    *'"method":"ask"'*) echo '{"jsonrpc":"2.0","id":0,"method":"elicitation/create"}' ;;
                    *'"method":"flood"'*)
                        printf '{"result":"'; head -c 17000000 /dev/zero | tr '\\0' x
                        echo '","jsonrpc":"2.0","id":'"${id%%,*}}" ;;
                    *'"id":'*'"method"'*) echo '{"jsonrpc":"2.0","id":'"${id%%,*}"',"result":{"pids":"'"$$ $!"'"'"$1}}" ;;
                esac
            done
            """;

    private final OutputStream out;
    private final BufferedReader in;

    McpPipes(OutputStream out, InputStream in) {
        this.out = out;
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    static McpPipes of(Process connect) {
        return new McpPipes(connect.getOutputStream(), connect.getInputStream());
    }

    static List<String> server(Object transcript) {
        return List.of("sh", "-c", SERVER, transcript.toString());
    }

    /** Returns a server whose results have further fields, written with apostrophes for quotation marks. */
    static List<String> server(Object transcript, String fields) {
        return List.of("sh", "-c", SERVER, transcript.toString(), "," + json(fields));
    }

    /** Returns JSON that is written with apostrophes for quotation marks. */
    static String json(String text) {
        return text.replace('\'', '"');
    }

    static String request(int id, String method, String params) {
        return json("{'jsonrpc':'2.0','id':" + id + ",'method':'" + method + "','params':" + params + "}");
    }

    static String request(int id, String method) {
        return "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"method\":\"" + method + "\"}";
    }

    void send(String... lines) throws IOException {
        out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    void endInput() throws IOException {
        out.close();
    }

    String line() throws IOException {
        return Objects.requireNonNull(in.readLine(), "the output has ended");
    }

    /** Makes a request, and returns the pids of the server and its child. */
    String ask(int id, String method) throws IOException {
        send(request(id, method));
        return pids(id);
    }

    String pids(int id) throws IOException {
        return response(Json.of(id), "result").requiredText("pids");
    }

    /** Reads an error, and returns its message. */
    String error(Json id, String code) throws IOException {
        JsonMap error = response(id, "error");
        assertThat(error.object("data").orElseThrow().text("code"))
                .as("%s", error)
                .contains(code);
        return error.requiredText("message");
    }

    private JsonMap response(Json id, String field) throws IOException {
        JsonMap response = (JsonMap) Json.parse(line());
        assertThat(response.get("id"))
                .as("%s", response)
                .isEqualTo(Optional.of(id).filter(known -> !known.equals(Json.NULL)));
        return response.object(field).orElseThrow(() -> new AssertionError(response));
    }
}
