package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The pause and the record of a job whose replay has diverged. */
final class StuckJobs {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(4);
    private static final int MAX_DOUBLINGS = 6;
    private static final String CUT = "...";

    private StuckJobs() {}

    /** Returns the pause after a number of runs in a row, from 1 on, that have stored nothing. */
    static Duration pauseAfter(long runs) {
        return FIRST_PAUSE.multipliedBy(1L << Math.max(0, Math.min(runs - 1, MAX_DOUBLINGS)));
    }

    /** Returns a wait that no arrival ends. */
    static QueueRecord recordOf(LedgerJob job, String reason, long due) {
        return new QueueRecord.Wait(job.id(), job.token(), due, 0, labelOf(reason));
    }

    private static String labelOf(String reason) {
        String label = QueueRecord.Wait.STUCK_PREFIX + reason;
        String whole = beginningOf(label, QueueLimits.MAX_PROGRESS_BYTES);
        return whole.length() == label.length()
                ? whole
                : beginningOf(label, QueueLimits.MAX_PROGRESS_BYTES - CUT.length()) + CUT;
    }

    /** Returns the characters that fit into a number of bytes. */
    private static String beginningOf(String text, int bytes) {
        ByteBuffer out = ByteBuffer.allocate(bytes);
        var unused = StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(CharBuffer.wrap(text), out, true);
        return StandardCharsets.UTF_8.decode(out.flip()).toString();
    }
}
