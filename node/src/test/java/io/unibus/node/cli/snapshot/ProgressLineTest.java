package io.unibus.node.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.snapshot.ProgressListener.Step;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ProgressLineTest {
    private final AtomicLong nanoTime = new AtomicLong();

    @Test
    void showsTheRateAndLeavesAnEmptyLine() {
        StringWriter terminal = new StringWriter();
        ProgressLine line = new ProgressLine(new PrintWriter(terminal), nanoTime::get);
        line.at(Step.WRITE, 0, 2_000);
        nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(2));
        line.at(Step.WRITE, 2_000, 2_000);
        assertThat(terminal.toString())
                .contains("writing: 2,000 of 2,000 records, 1,000/s")
                .endsWith("\r" + " ".repeat(78) + "\r");
    }

    @Test
    void stoppedTerminalDoesNotDelayTheWork() {
        CountDownLatch resumed = new CountDownLatch(1);
        ProgressLine line = new ProgressLine(new PrintWriter(new StoppedTerminal(resumed)), nanoTime::get);
        for (int done = 1; done <= 1_000; done++) {
            nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(1));
            line.at(Step.VERIFY, done, 1_000);
        }
        assertThat(resumed.getCount()).isEqualTo(1);
        resumed.countDown();
    }

    /** A terminal after Ctrl-S: it accepts no output until it is resumed. */
    private static final class StoppedTerminal extends Writer {
        private final CountDownLatch resumed;

        StoppedTerminal(CountDownLatch resumed) {
            this.resumed = resumed;
        }

        @Override
        public void write(char[] buffer, int offset, int length) {
            try {
                resumed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
