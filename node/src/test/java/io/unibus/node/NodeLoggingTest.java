package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeLoggingTest {
    private static String line(String logger, Level level, @Nullable Throwable failure) {
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger(logger), level, "{} rooms", failure, new Object[] {3});
        event.setTimeStamp(86_400_000);
        return NodeLogging.lineLayout(new LoggerContext()).doLayout(event);
    }

    @Test
    void lineHasTheTimeInUtcTheLevelAndTheShortNameOfTheLogger() {
        assertThat(line("io.unibus.node.Node", Level.INFO, null))
                .isEqualTo("1970-01-02T00:00:00.000Z INFO  Node 3 rooms\n");
        assertThat(line("nats-server", Level.ERROR, null))
                .isEqualTo("1970-01-02T00:00:00.000Z ERROR nats-server 3 rooms\n");
    }

    @Test
    void stackTraceFollowsTheLine() {
        assertThat(line("Node", Level.WARN, new IllegalStateException("outer", new IOException("inner"))))
                .startsWith(
                        "1970-01-02T00:00:00.000Z WARN  Node 3 rooms\njava.lang.IllegalStateException: outer\n\tat ")
                .contains("\nCaused by: java.io.IOException: inner\n")
                .endsWith("\n");
    }
}
