package io.unibus.streams.history.transfer;

import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotMessage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The result of comparing the messages of a history with a stream, up to the first difference.
 *
 * @param equal the messages that both have
 * @param expired the messages before the beginning of the stream
 * @param beyond the messages after the end of the stream
 * @param oversized the messages that no import writes
 * @param difference the position of a message that the stream lacks between its ends, or where it has another
 */
record HistoryComparison(long equal, long expired, long beyond, long oversized, OptionalLong difference) {
    /**
     * Compares the messages. Those that only the stream has are ignored: they may have expired in the history.
     *
     * @param first returns the present beginning of the stream, whose messages may expire meanwhile
     * @param last the end of the stream
     */
    static HistoryComparison between(
            HistorySource.Messages history, HistorySource.Messages stream, LongSupplier first, long last) {
        long equal = 0;
        long expired = 0;
        long beyond = 0;
        long oversized = 0;
        long knownFirst = 0;
        Optional<SnapshotMessage> found = stream.next();
        for (var wanted = history.next(); wanted.isPresent(); wanted = history.next()) {
            long position = wanted.get().position();
            while (found.isPresent() && found.get().position() < position) {
                found = stream.next();
            }
            boolean isMissing = found.isEmpty() || found.get().position() > position;
            if (isMissing && position <= last && position >= knownFirst) {
                knownFirst = first.getAsLong();
            }
            if (position > last) {
                beyond++;
            } else if (isMissing && wanted.get().isOversized()) {
                oversized++;
            } else if (isMissing && position < knownFirst) {
                expired++;
            } else if (found.filter(wanted.get()::isSameAs).isPresent()) {
                equal++;
            } else {
                return new HistoryComparison(equal, expired, beyond, oversized, OptionalLong.of(position));
            }
        }
        return new HistoryComparison(equal, expired, beyond, oversized, OptionalLong.empty());
    }
}
