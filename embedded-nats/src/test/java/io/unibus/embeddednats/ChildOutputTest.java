package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class ChildOutputTest {
    private static final String TIME = "[7] 2026/01/01 12:00:00.000000 ";

    private final List<String> heard = new CopyOnWriteArrayList<>();

    /** nats-server logs what a client sends as its error, with any carriage returns in it. */
    @Test
    void clientCannotWriteALineOfTheServer() throws IOException, InterruptedException {
        String error = TIME + "[ERR] 10.0.0.1:1 - cid:3 - Client Error a\rx: no space left on device\n";
        Process child = new ProcessBuilder(
                        "/bin/sh", "-c", "printf %s \"$0\"", error + TIME + "[INF] Server is ready\n")
                .start();
        ChildOutput output = ChildOutput.drain(child, line -> heard.add(line.message()));
        output.awaitEnd(HangLimit.MILLIS);
        assertThat(heard).containsExactly("Server is ready");
        assertThat(output.lastLines()).hasSize(2);
    }
}
