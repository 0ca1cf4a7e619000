package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.RecordNote;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The failures that joins have shown to a handler. Thread-safe. */
final class JoinFailures {
    /** @param code is empty if the child was still open at a time-out */
    record Failure(BinaryId child, int attempt, String code) {}

    /** The failures, by the digest of their child's name. */
    private final Map<BinaryId, Failure> children = new ConcurrentHashMap<>();

    /** The indexes of the children that were open at a time-out, by the digest of their join. */
    private final Map<BinaryId, BitSet> timeOuts = new ConcurrentHashMap<>();

    static JoinFailures of(RecordNote note) {
        return read(note.read());
    }

    static JoinFailures read(BinaryInput in) {
        JoinFailures read = new JoinFailures();
        in.repeat(() -> read.children.put(in.id(), new Failure(in.id(), in.count(), in.text())));
        in.repeat(() -> read.timeOuts.put(in.id(), BitSet.valueOf(in.bytes())));
        return read;
    }

    /** Returns what another table lacks of this one; empty if that is nothing. */
    Optional<RecordNote> noteBeyond(JoinFailures stored) {
        Map<BinaryId, Failure> failures = new HashMap<>(children);
        Map<BinaryId, BitSet> joins = new HashMap<>(timeOuts);
        stored.children.forEach(failures::remove);
        joins.keySet().removeAll(stored.timeOuts.keySet());
        BinaryOutput out = new BinaryOutput().number(failures.size());
        failures.forEach((name, failure) ->
                out.id(name).id(failure.child()).number(failure.attempt()).text(failure.code()));
        out.number(joins.size());
        joins.forEach((join, late) -> out.id(join).bytes(late.toByteArray()));
        return failures.isEmpty() && joins.isEmpty() ? Optional.empty() : Optional.of(new RecordNote(out));
    }

    void addAll(JoinFailures later) {
        later.children.forEach(this::add);
        timeOuts.putAll(later.timeOuts);
    }

    void addChild(String name, Failure failure) {
        add(digestOf(name), failure);
    }

    private void add(BinaryId name, Failure failure) {
        children.merge(name, failure, (old, next) -> old.code().isEmpty() ? next : old);
    }

    void addTimeOut(BinaryId join, BitSet late) {
        timeOuts.put(join, late);
    }

    Optional<Failure> ofChild(String name) {
        return children.isEmpty() ? Optional.empty() : Optional.ofNullable(children.get(digestOf(name)));
    }

    Optional<BitSet> timeOutOf(BinaryId join) {
        return Optional.ofNullable(timeOuts.get(join));
    }

    static BinaryId digestOf(String name) {
        return BinaryId.digestOf(new BinaryOutput().text(name).toBytes());
    }
}
