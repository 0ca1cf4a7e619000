package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.RecordNote;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The failures that joins have shown to a handler. Thread-safe. */
final class JoinFailures {
    private static final int FAILURES_OF_NOTE = 2_500;
    private static final int BITS_OF_NOTE = 1 << 19;

    record Part(RecordNote note, boolean isLast) {}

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

    /** Drops what another table has. That keeps the first code of a child. */
    void dropStored(JoinFailures stored) {
        if (!children.isEmpty()) {
            children.entrySet().removeIf(child -> {
                Failure old = stored.children.get(child.getKey());
                return old != null && (!old.code().isEmpty() || old.equals(child.getValue()));
            });
        }
        timeOuts.keySet().removeIf(stored.timeOuts::containsKey);
    }

    boolean isEmpty() {
        return children.isEmpty() && timeOuts.isEmpty();
    }

    /** Returns as much as a note holds, the time-outs last; empty if there is nothing. */
    Optional<Part> firstPart() {
        if (isEmpty()) {
            return Optional.empty();
        }
        List<Map.Entry<BinaryId, Failure>> failures =
                children.entrySet().stream().limit(FAILURES_OF_NOTE).toList();
        boolean hasAllFailures = failures.size() >= children.size();
        List<Map.Entry<BinaryId, BitSet>> joins = new ArrayList<>();
        int bits = 0;
        for (Map.Entry<BinaryId, BitSet> join : timeOuts.entrySet()) {
            if (hasAllFailures && bits < BITS_OF_NOTE) {
                bits += join.getValue().length();
                joins.add(join);
            }
        }
        BinaryOutput out = new BinaryOutput();
        out.list(
                        failures,
                        child -> out.id(child.getKey())
                                .id(child.getValue().child())
                                .number(child.getValue().attempt())
                                .text(child.getValue().code()))
                .list(joins, join -> out.id(join.getKey()).bytes(join.getValue().toByteArray()));
        return Optional.of(new Part(new RecordNote(out), hasAllFailures && joins.size() >= timeOuts.size()));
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
