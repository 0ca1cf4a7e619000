package io.unibus.client.internal.queue.value;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueRefusals;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.ValueWatch;
import io.unibus.protocol.frame.MessageType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** The values of a queue, as a program uses them. Thread-safe. */
public final class QueueValues implements RoomValues {
    private final QueueLog log;
    private final QueueIdling idling;
    private final ValueWatches watches;
    private final SpaceReserve reserve;

    public QueueValues(QueueLog log, QueueIdling idling, ValueWatches watches, SpaceReserve reserve) {
        this.log = log;
        this.idling = idling;
        this.watches = watches;
        this.reserve = reserve;
    }

    private <T> T read(Function<LedgerState, T> query) {
        log.host().requireFlows("values");
        return idling.atEnd(query);
    }

    @Override
    public Optional<SharedValue> get(String name) {
        QueueLimits.requireName("value", name);
        return read(state -> state.value(name)).flatMap(value -> ValueContents.fetch(log, value));
    }

    @Override
    public List<ValueInfo> list(String prefix) {
        return read(state -> state.valuesWith(prefix)).stream()
                .map(value -> new ValueInfo(
                        value.name(),
                        value.version(),
                        value.writer(),
                        log.members().nameOf(value.writer())))
                .toList();
    }

    @Override
    public ValueWatch watch(String prefix) {
        return read(state -> watches.open(prefix));
    }

    @Override
    public long put(String name, MessageType type, byte[] bytes, OptionalLong ifVersion) {
        return write(name, ifVersion, Optional.of(new QueueContent(type, QueueLimits.copyOfSmall("a value", bytes))))
                .version();
    }

    @Override
    public boolean delete(String name, OptionalLong ifVersion) {
        return write(name, ifVersion, Optional.empty()).kind() == RecordVerdict.Kind.APPLIED;
    }

    private RecordVerdict write(String name, OptionalLong ifVersion, Optional<QueueContent> content) {
        QueueRecord.Value record =
                new QueueRecord.Value(name, ifVersion.stream().boxed().findFirst(), content);
        log.host().requireFlows("values");
        log.host().epochs().ownRights().requireSend();
        idling.awaitStart();
        RecordVerdict verdict = reserve.write(record);
        if (verdict.kind() == RecordVerdict.Kind.FULL) {
            throw QueueRefusals.noSpaceFor(log, "the value");
        }
        if (verdict.kind() == RecordVerdict.Kind.FORBIDDEN) {
            throw log.host().epochs().ownRights().missing("send");
        }
        if (verdict.kind() == RecordVerdict.Kind.IGNORED && ifVersion.orElse(ABSENT) != verdict.version()) {
            throw new ProblemException(
                    409,
                    "value-changed",
                    "The value '" + name + "' has version " + verdict.version() + ", not " + ifVersion.orElse(ABSENT)
                            + ". Read it again, and repeat the change.");
        }
        return verdict;
    }
}
