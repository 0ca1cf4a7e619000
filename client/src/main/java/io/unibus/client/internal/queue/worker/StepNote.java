package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.run.RunEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of the note of a step that follows the failures of joins.
 *
 * @param run the token of the run that has written it; 0 if the note holds only failures
 * @param events by their numbers in that run
 * @param joined the digests of the names of children that the handler has begun to join, and that had no result
 * @param enclosed the same of children that it has spawned inside a step
 */
record StepNote(long run, Map<Integer, RunEvent> events, List<BinaryId> joined, List<BinaryId> enclosed) {
    static StepNote of(RecordNote note) {
        BinaryInput in = note.read();
        JoinFailures.read(in);
        if (in.isAtEnd()) {
            return new StepNote(0, Map.of(), List.of(), List.of());
        }
        long run = in.number();
        Map<Integer, RunEvent> events = new HashMap<>();
        in.repeat(() -> {
            int number = in.count();
            RunEvent.read(in).ifPresent(event -> events.put(number, event));
        });
        List<BinaryId> joined = digestsIn(in);
        return new StepNote(run, events, joined, digestsIn(in));
    }

    private static List<BinaryId> digestsIn(BinaryInput in) {
        List<BinaryId> digests = new ArrayList<>();
        if (!in.isAtEnd()) {
            in.repeat(() -> digests.add(in.id()));
        }
        return digests;
    }

    /** Returns the stored form of a note, whose events are encoded already. */
    static RecordNote encode(
            Optional<RecordNote> failures,
            long run,
            Map<Integer, byte[]> events,
            List<BinaryId> joined,
            List<BinaryId> enclosed) {
        BinaryOutput out = failures.map(RecordNote::extend)
                .orElseGet(() -> new BinaryOutput().number(0).number(0));
        out.number(run)
                .list(events.entrySet(), event -> out.number(event.getKey()).raw(event.getValue()));
        if (!joined.isEmpty() || !enclosed.isEmpty()) {
            out.list(joined, out::id);
        }
        return new RecordNote(enclosed.isEmpty() ? out : out.list(enclosed, out::id));
    }
}
