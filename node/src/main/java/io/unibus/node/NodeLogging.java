package io.unibus.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.unibus.embeddednats.DebugMode;
import io.unibus.node.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures logging: to standard error, one line for each event, with times in UTC. Commands log warnings only; a
 * node also logs what it does. Logback finds this class as a service. It is code instead of XML because parsing XML
 * would add a tenth of a second to every start.
 */
public final class NodeLogging extends ContextAwareBase implements Configurator {
    private static final String NATS_SERVER = "nats-server";
    private static final String BOUNDED = "bounded";
    private static final String CONSOLE = "console";
    private static final String XNIO = "org.xnio";

    /** Most commands never log, and must not start Logback only to stop it. */
    private static final AtomicReference<@Nullable LoggerContext> CONFIGURED = new AtomicReference<>();

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(lineLayout(context));
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName(CONSOLE);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        BoundedLogAppender bounded = new BoundedLogAppender(context);
        bounded.setName(BOUNDED);
        bounded.addAppender(console);
        bounded.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(bounded);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        CONFIGURED.set(context);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    static PatternLayout lineLayout(LoggerContext context) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{0} %msg%n");
        layout.start();
        return layout;
    }

    /**
     * Sets the log levels of a node. The nats-server child is logged from WARN on, or completely when it is being
     * debugged.
     */
    public static void forNode(NodeConfig config) {
        Level level = Level.convertAnSLF4JLevel(config.logLevel());
        setLevel(Logger.ROOT_LOGGER_NAME, level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        setLevel("io.unibus", level);
        setLevel(NATS_SERVER, config.natsDebug() == DebugMode.OFF ? Level.WARN : Level.TRACE);
        if (config.jsonLog()) {
            writeJson((LoggerContext) LoggerFactory.getILoggerFactory());
        }
    }

    private static void writeJson(LoggerContext context) {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithThreadName(false);
        encoder.setWithContext(false);
        encoder.setWithMDC(false);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithFormattedMessage(true);
        encoder.start();
        if (context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(BOUNDED) instanceof BoundedLogAppender bounded
                && bounded.getAppender(CONSOLE) instanceof ConsoleAppender<ILoggingEvent> console) {
            console.setEncoder(encoder);
        }
    }

    /**
     * Turns logging off, errors included: for a node inside a command whose output must stay clean and whose failures
     * are thrown.
     */
    public static void silence() {
        setLevel(Logger.ROOT_LOGGER_NAME, Level.OFF);
    }

    /** Silences XNIO for the shutdown. It logs an error when it refuses a connection while its threads are ending. */
    static void forStopping() {
        setLevel(XNIO, Level.OFF);
    }

    /** Writes the queued lines, within a second. Must be the last call. */
    public static void flush() {
        Optional.ofNullable(CONFIGURED.get()).ifPresent(LoggerContext::stop);
    }

    private static void setLevel(String logger, Level level) {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger(logger).setLevel(level);
    }
}
