package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the contents in the records of jobs. */
public final class RecordContents {
    private RecordContents() {}

    /** Returns the content of a job, a schedule, a child, a step, a signal or a result. */
    public static Optional<QueueContent> of(QueueRecord record) {
        if (record instanceof QueueRecord.Submit job) {
            return Optional.of(job.content());
        } else if (record instanceof QueueRecord.Schedule schedule) {
            return of(schedule.job());
        } else if (record instanceof QueueRecord.Spawn spawn) {
            return of(spawn.child());
        } else if (record instanceof QueueRecord.Step step) {
            return Optional.of(step.value());
        } else if (record instanceof QueueRecord.Signal signal) {
            return Optional.of(signal.content());
        }
        return record instanceof QueueRecord.Done done ? Optional.of(done.result()) : Optional.empty();
    }

    /** Returns the stored files that a record names. */
    public static List<BinaryId> filesOf(QueueRecord record) {
        if (record instanceof QueueRecord.Archive archive) {
            return Stream.concat(archive.jobs().stream(), archive.values().stream())
                    .map(ArchiveFile::id)
                    .toList();
        }
        return of(record).flatMap(QueueContent::file).map(List::of).orElse(List.of());
    }
}
