package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests a repair whose connections fall behind. */
final class ReceiptRepairTest {
    private final Account histories = new Account();
    private final Account peers = new Account();

    /** A connection together with its one dispatcher. */
    private static final class Account implements InvocationHandler {
        private final List<String> published = new ArrayList<>();
        private MessageHandler messages = message -> {};
        private MessageHandler markers = message -> {};
        private long taken;
        private long dropped;

        <T> T as(Class<T> type) {
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws InterruptedException {
            switch (method.getName()) {
                case "createDispatcher" -> {
                    messages = (MessageHandler) arguments[0];
                    return as(Dispatcher.class);
                }
                case "subscribe" -> markers = arguments.length == 2 ? (MessageHandler) arguments[1] : markers;
                case "publish" -> {
                    published.add((String) arguments[0]);
                    markers.onMessage(message((String) arguments[0]));
                }
                case "getDeliveredCount" -> {
                    return taken;
                }
                case "getDroppedCount" -> {
                    return dropped;
                }
                case "getPendingMessageCount" -> {
                    return 0L;
                }
                default -> {}
            }
            return null;
        }

        void receive(String subject) throws InterruptedException {
            taken++;
            messages.onMessage(message(subject));
        }
    }

    private static Message message(String subject) {
        return new NatsMessage(subject, null, new Headers().put("Nats-Sequence", "1"), new byte[0]);
    }

    private void start() {
        ReceiptRepair.start(histories.as(Connection.class), peers.as(Connection.class), "own.");
    }

    @Test
    void receiptIsDeliveredAlthoughTheComparisonFails() throws InterruptedException {
        start();
        peers.markers = marker -> {
            if (marker.getSubject().startsWith("_INBOX.")) {
                throw new IllegalStateException("nats-server does not answer");
            }
        };

        histories.receive("_L.room");

        assertThat(peers.published).contains("_L.room");
    }

    @Test
    void droppedMessagesAreLoggedOnce() throws InterruptedException {
        Logger log = (Logger) LoggerFactory.getLogger(SubjectTap.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        start();
        histories.dropped = 7;

        histories.receive("_L.one");
        histories.receive("_L.two");
        log.detachAppender(lines);

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("7 messages");
    }
}
