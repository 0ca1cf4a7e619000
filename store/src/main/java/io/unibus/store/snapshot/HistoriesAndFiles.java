package io.unibus.store.snapshot;

import java.io.Reader;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Histories together with the stored files that follow them in a snapshot. */
public record HistoriesAndFiles(
        HistorySource messages, @Override FileSource files) implements HistorySource {
    @Override
    public List<SnapshotHistory> histories() {
        return messages.histories();
    }

    @Override
    public long count() {
        return messages.count();
    }

    @Override
    public List<HistoryFailure> failures() {
        return Stream.concat(messages.failures().stream(), files.failures().stream())
                .sorted(Comparator.comparing(HistoryFailure::room))
                .toList();
    }

    @Override
    public Reader open() {
        return messages.open();
    }
}
