package io.unibus.client.internal.queue.value;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.SharedValue;
import java.util.Optional;

/** Fetches the contents of values. */
final class ValueContents {
    private ValueContents() {}

    /** Returns the content of one version; empty if the node does not show it. */
    static Optional<QueueContent> read(QueueLog log, LedgerValue value) {
        return BoundedWaits.awaitRead(
                        log.host().runtime(), log.records().read(value.record()), "a value", log.records()::isReading)
                .flatMap(signed -> QueueLog.contentOf(value, signed));
    }

    /** Returns a value, or the later state of its name if that version was replaced and trimmed meanwhile. */
    static Optional<SharedValue> fetch(QueueLog log, LedgerValue first) {
        for (Optional<LedgerValue> next = Optional.of(first); next.isPresent(); ) {
            LedgerValue value = next.get();
            Optional<QueueContent> content = read(log, value);
            if (content.isPresent()) {
                return Optional.of(new SharedValue(
                        value.name(),
                        value.version(),
                        value.writer(),
                        log.members().nameOf(value.writer()),
                        log.files().contentOf(content.get(), BoundedWaits.TIMEOUT)));
            }
            next = log.atEnd(state -> state.value(value.name()));
            if (next.equals(Optional.of(value))) {
                throw new CallException(
                        "content-missing",
                        "the node does not show the value '" + value.name()
                                + "': check the node, or put the value again");
            }
        }
        return Optional.empty();
    }
}
