package io.unibus.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class StderrNoticesTest {
    @Test
    void tellsOfAConnectionOnlyAfterALoss() {
        StringWriter err = new StringWriter();
        StderrNotices notices = new StderrNotices(new PrintWriter(err));

        notices.onConnected("a");
        notices.onDisconnected("reset");
        notices.onConnected("b");
        notices.onConnected("c");

        assertThat(err.toString().lines())
                .containsExactly(
                        "unibus: lost the connection to the bus, reconnecting", "unibus: connected to the bus again");
    }

    @Test
    void tellsOfEachLostConnectionWhileItSkipsRepeats() {
        StringWriter err = new StringWriter();
        StderrNotices notices = new StderrNotices(new PrintWriter(err));
        notices.skipRepeats();

        notices.onDisconnected("reset");
        notices.onConnected("a");
        notices.onDisconnected("reset");

        assertThat(err.toString().lines()).last().isEqualTo("unibus: lost the connection to the bus, reconnecting");
    }
}
