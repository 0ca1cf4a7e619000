package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.inspect.StoryValue;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.log.RecordFetcher;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.JobAnswer;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The records of one job that the log or the archive has. Those of the log are checked against their signatures, so a false checkpoint can invent none. */
final class JobRecords {
    /** The bytes of values in one story beyond which only the beginnings of further ones are kept. */
    private static final int MAX_STORY_BYTES = 16 << 20;

    private static final int BEGINNING_BYTES = 1 << 10;

    private final QueueLog log;
    private final boolean hasEnded;
    private final int valueBytes;
    private final Map<RecordRef, StoryEvent.Source> sources = new HashMap<>();
    private final Map<RecordRef, Long> tokens = new HashMap<>();
    private final Map<RecordRef, QueueContent> bookkeeping = new HashMap<>();
    private final Map<RecordRef, FrameCache.SignedRecord> signals = new HashMap<>();
    private long storyBytes;
    private Optional<Endpoint> archivedBy = Optional.empty();

    private JobRecords(QueueLog log, boolean hasEnded, int valueBytes) {
        this.log = log;
        this.hasEnded = hasEnded;
        this.valueBytes = valueBytes;
    }

    /** @param fetcher empty if only the archive has the job's records */
    static JobRecords fetch(QueueLog log, Optional<RecordFetcher> fetcher, JobOutline outline, int valueBytes) {
        JobRecords records = new JobRecords(log, !outline.isOpen(), valueBytes);
        var checks = checksOf(outline);
        BiConsumer<RecordRef, FrameCache.SignedRecord> add =
                (record, signed) -> Objects.requireNonNull(checks.get(record))
                        .apply(signed)
                        .ifPresent(content -> records.add(record, signed, content));
        fetcher.ifPresent(ofLog -> ofLog.read(checks.keySet(), add));
        List<RecordRef> lacking =
                checks.keySet().stream().filter(record -> !records.has(record)).toList();
        log.archive().copiesOf(outline.job(), lacking).ifPresent(copies -> {
            records.archivedBy = Optional.of(copies.author());
            for (RecordRef record : lacking) {
                Optional.ofNullable(copies.records().get(record.id())).ifPresent(copy -> add.accept(record, copy));
            }
        });
        return records;
    }

    /** Returns for each record a function that gives its content, if it is what the ledger says. */
    private static Map<RecordRef, Function<FrameCache.SignedRecord, Optional<QueueContent>>> checksOf(
            JobOutline outline) {
        LedgerJob job = outline.job();
        Map<RecordRef, Function<FrameCache.SignedRecord, Optional<QueueContent>>> checks = new LinkedHashMap<>();
        checks.put(
                job.source().record(),
                signed -> QueueLog.submissionOf(job, signed).map(QueueRecord.Submit::content));
        outline.result()
                .ifPresent(result -> checks.put(
                        result, signed -> resultOf(job.id(), job.terms().service(), signed)));
        for (LedgerJob.Step step : outline.steps()) {
            checks.put(step.value(), signed -> QueueLog.valueOf(job, step.name(), signed));
        }
        for (LedgerSignal signal : outline.signals()) {
            checks.put(
                    signal.record(),
                    signed -> QueueLog.isSignal(job, signal, signed)
                            ? Optional.of(((QueueRecord.Signal) signed.record()).content())
                            : Optional.empty());
        }
        for (LedgerChild child : outline.children()) {
            child.result()
                    .ifPresent(result -> checks.put(result, signed -> resultOf(child.id(), child.service(), signed)));
        }
        return checks;
    }

    private static Optional<QueueContent> resultOf(BinaryId job, String service, FrameCache.SignedRecord signed) {
        return signed.record() instanceof QueueRecord.Done done
                        && done.job().equals(job)
                        && signed.rights().mayServe(service)
                ? Optional.of(done.result())
                : Optional.empty();
    }

    private void add(RecordRef record, FrameCache.SignedRecord signed, QueueContent content) {
        sources.put(
                record,
                new StoryEvent.Source(
                        Optional.of(Instant.ofEpochMilli(signed.time())),
                        Optional.of(signed.sender()),
                        log.members().nameOf(signed.sender()),
                        valueOf(content),
                        /* isMissing= */ hasEnded && log.archive().isGone(record)));
        if (signed.record() instanceof QueueRecord.Step step) {
            tokens.put(record, step.token());
            if (content.type().value().startsWith("unibus/")) {
                bookkeeping.put(record, content);
            }
        } else if (signed.record() instanceof QueueRecord.Signal) {
            signals.put(record, signed);
        }
    }

    private Optional<StoryValue> valueOf(QueueContent content) {
        if (content.file().isPresent()) {
            return parse(content, BinaryInput::number)
                    .map(size -> new StoryValue(
                            content.type(), size, new byte[0], content.file().map(BinaryId::toString)));
        }
        int limit = storyBytes < MAX_STORY_BYTES ? valueBytes : Math.min(valueBytes, BEGINNING_BYTES);
        byte[] kept = beginningOf(content.bytes(), limit);
        storyBytes += kept.length;
        return Optional.of(new StoryValue(content.type(), content.bytes().length, kept, Optional.empty()));
    }

    /** Cuts between two characters of UTF-8, so that text stays text. */
    private static byte[] beginningOf(byte[] bytes, int limit) {
        if (bytes.length <= limit) {
            return bytes;
        }
        int end = limit;
        while (end > Math.max(0, limit - 3) && (bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }

    /** Returns empty for a malformed content. One member's bad record must not stop the archive of all jobs. */
    static <T> Optional<T> parse(QueueContent content, Function<BinaryInput, T> reader) {
        try {
            return Optional.of(reader.apply(new BinaryInput(ByteBuffer.wrap(content.bytes()))));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** Returns the member that vouches for the records which only the archive has. */
    Optional<JobStory.Archiver> archivedBy() {
        return archivedBy.map(
                member -> new JobStory.Archiver(member, log.members().nameOf(member)));
    }

    QueueMembers members() {
        return log.members();
    }

    boolean has(RecordRef record) {
        return sources.containsKey(record);
    }

    StoryEvent.Source sourceOf(RecordRef record) {
        return sourceOf(record, Optional.empty(), Optional.empty());
    }

    /** Returns the source of a record, or else what the ledger says of it. */
    StoryEvent.Source sourceOf(RecordRef record, Optional<Instant> time, Optional<Endpoint> sender) {
        return Objects.requireNonNullElseGet(
                sources.get(record),
                () -> new StoryEvent.Source(
                        time, sender, sender.flatMap(log.members()::nameOf), Optional.empty(), /* isMissing= */ true));
    }

    StoryEvent.Source sourceOf(LedgerSignal signal) {
        return sourceOf(signal.record(), Optional.empty(), Optional.of(signal.sender()));
    }

    /** Returns the token of the run that has stored a step; 0 for any other record. */
    long tokenOf(RecordRef record) {
        return tokens.getOrDefault(record, 0L);
    }

    /** Returns the whole value of a step that has this type of the library. */
    Optional<QueueContent> bookkeepingIn(LedgerJob.Step step, MessageType type) {
        return Optional.ofNullable(bookkeeping.get(step.value()))
                .filter(value -> value.type().equals(type));
    }

    /** Returns the answer as a handler would get it. */
    Optional<JobAnswer> answerIn(LedgerSignal signal, StoredQuestion question) {
        return Optional.ofNullable(signals.get(signal.record()))
                .flatMap(signed -> question.answerIn(signed, log.members(), QueueRecord.Wait.ENDLESS));
    }

    Optional<String> textOf(LedgerSignal signal) {
        return Optional.ofNullable(signals.get(signal.record()))
                .map(signed -> new String(
                        ((QueueRecord.Signal) signed.record()).content().bytes(), StandardCharsets.UTF_8));
    }
}
