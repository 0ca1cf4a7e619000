package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BoundedLogAppenderTest {
    private static final int LINES = 10_000;

    private final LoggerContext context = new LoggerContext();
    private final CountDownLatch readAgain = new CountDownLatch(1);
    private final List<String> written = new CopyOnWriteArrayList<>();

    @Test
    void linesThatNobodyReadsAreCountedAndHoldNobodyUp() throws InterruptedException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        BoundedLogAppender appender = new BoundedLogAppender(context);
        appender.addAppender(new StoppedReader());
        appender.start();
        Logger log = context.getLogger("test");
        log.addAppender(appender);
        for (int line = 0; line < LINES; line++) {
            log.info("line {}", line);
        }
        readAgain.countDown();
        while (appender.getNumberOfElementsInQueue() > 0) {
            Thread.onSpinWait();
        }
        log.info("after");
        context.stop();

        int told = written.size() - 2;
        assertThat(written).startsWith("line 0", "line 1").endsWith("after");
        assertThat(written.get(told))
                .isEqualTo((LINES - told) + " log lines are missing here, because nobody read standard error for a"
                        + " while");
    }

    private final class StoppedReader extends AppenderBase<ILoggingEvent> {
        private StoppedReader() {
            start();
        }

        @Override
        protected void append(ILoggingEvent event) {
            try {
                readAgain.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            written.add(event.getFormattedMessage());
        }
    }
}
