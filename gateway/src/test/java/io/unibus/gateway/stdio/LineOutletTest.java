package io.unibus.gateway.stdio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.gateway.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LineOutletTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final LineOutlet outlet = new LineOutlet(output, /* mayNamePaths= */ true);

    @Test
    void writesAllThatWaitsInOrder() throws Exception {
        outlet.open(Json.of(1));
        outlet.finish();
        outlet.result(Json.of(1), Json.object());
        CompletableFuture<Boolean> written = outlet.written();
        assertThat(written).isNotDone();
        outlet.write(() -> {});
        assertThat(written).isCompleted();
        assertThat(output.toString(UTF_8)).isEqualTo("""
                {"jsonrpc":"2.0","method":"open","params":{"stream":1}}
                {"jsonrpc":"2.0","id":1,"result":{}}
                """);
    }

    @Test
    void endOfACongestionIsToldOnce() throws Exception {
        outlet.result(Json.of(1), Json.object().with("text", "x".repeat(8 << 20)));
        outlet.finish();
        assertThat(outlet.isCongested()).isTrue();
        List<Boolean> congested = new ArrayList<>();
        outlet.write(() -> congested.add(outlet.isCongested()));
        assertThat(congested).containsExactly(false);
    }

    @Test
    void brokenPipeFreesAllThatWaits() throws Exception {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        LineOutlet broken = new LineOutlet(closed, /* mayNamePaths= */ true);
        broken.result(Json.of(1), Json.object().with("text", "x".repeat(8 << 20)));
        CompletableFuture<Boolean> first = broken.written();
        broken.open(Json.of(2));
        assertThatThrownBy(() -> broken.write(() -> {})).isInstanceOf(IOException.class);
        broken.open(Json.of(3));
        assertThat(first).isCompleted();
        assertThat(broken.written()).isCompleted();
        assertThat(broken.isCongested()).isFalse();
    }
}
