package io.unibus.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Formats an event as {@code 2026-01-31T12:00:00.000Z INFO  Node message}, followed by its stack trace if it has one.
 * Logback's {@code PatternLayout} can do the same, but loads all its converters, which delays each start. Thread-safe.
 */
final class LogLineLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();
    private static final int LEVEL_WIDTH = 5;

    @Override
    public String doLayout(ILoggingEvent event) {
        String level = event.getLevel().toString();
        String logger = event.getLoggerName();
        @Nullable IThrowableProxy failure = event.getThrowableProxy();
        return TIME.format(Instant.ofEpochMilli(event.getTimeStamp()))
                + ' '
                + level
                + " ".repeat(LEVEL_WIDTH - level.length())
                + ' '
                + logger.substring(logger.lastIndexOf('.') + 1)
                + ' '
                + event.getFormattedMessage()
                + '\n'
                + (failure == null ? "" : ThrowableProxyUtil.asString(failure));
    }
}
