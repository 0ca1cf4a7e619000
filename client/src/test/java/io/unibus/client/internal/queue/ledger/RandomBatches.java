package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RetryTerms;
import io.unibus.client.internal.queue.record.StartLimit;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.queue.record.TenantLimits;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.frame.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Draws batches of all records, most of which have an effect. The committed vectors depend on each draw. */
final class RandomBatches {
    private static final List<WriterId> WRITERS = List.of(TestLog.ALICE, TestLog.BOB, TestLog.CAROL);
    private static final List<String> NAMES = List.of("a", "b", "\uff21", "\ud83d\ude00");
    private static final List<String> SERVICES = List.of("work", "work", "mail");

    private final TestLog log;
    private final Random random;
    private final List<QueueBatch> sent = new ArrayList<>();

    RandomBatches(TestLog log, Random random) {
        this.log = log;
        this.random = random;
    }

    /** Moves the clock, also backwards, and returns a new or a repeated batch. */
    QueueBatch next() {
        if (!sent.isEmpty() && oneIn(20)) {
            return oneOf(sent);
        }
        log.now += oneIn(200) ? TestLog.MAX_AGE : random.nextInt(1_500) - 500;
        WriterId writer = oneIn(20) ? new WriterId(TestLog.BOB.sender(), random.nextInt(1_000)) : oneOf(WRITERS);
        boolean isGuest = hasSecondRules() && oneIn(20);
        List<QueueRecord> records = new ArrayList<>();
        for (int left = random.nextInt(6); left > 0; left--) {
            records.add(isGuest && oneIn(2) ? submit("key " + random.nextInt(40)) : record(writer));
        }
        QueueBatch batch = log.batch(isGuest ? TestLog.GUEST : writer, oneOf(List.copyOf(log.state().cuts)), records);
        sent.add(batch);
        return batch;
    }

    private QueueRecord record(WriterId writer) {
        List<LedgerJob> jobs = List.copyOf(log.state().jobs());
        List<LedgerJob> held = jobs.stream()
                .filter(log.state().writer(writer).held()::contains)
                .toList();
        if (hasSecondRules() && !jobs.isEmpty() && oneIn(4)) {
            return ofSecondRules(oneOf(held.isEmpty() || oneIn(4) ? jobs : held));
        }
        if (log.link >= TestLog.FLOWS && !jobs.isEmpty() && oneIn(3)) {
            return ofFlows(oneOf(held.isEmpty() || oneIn(4) ? jobs : held));
        }
        return switch (jobs.isEmpty() ? 0 : random.nextInt(10)) {
            case 0 ->
                hasSecondRules() && oneIn(3)
                        ? ifBusy(oneOf(List.of(BusyRule.SKIP, BusyRule.REPLACE)))
                        : submit(oneIn(2) ? "key " + random.nextInt(20) : "");
            case 1, 2 ->
                new QueueRecord.Take(
                        oneOf(SERVICES),
                        1 + random.nextInt(4),
                        oneIn(4) ? Set.of(oneOf(WRITERS).sender()) : Set.of(),
                        random.nextInt(4),
                        oneOf(List.of(1_000, 5_000, 600_000)),
                        hasSecondRules() && oneIn(2) ? tenantLimits() : TenantLimits.NONE,
                        hasSecondRules()
                                ? new RetryTerms(random.nextInt(3), oneOf(List.of(0, 1, 5_000)))
                                : RetryTerms.NONE);
            case 3, 4, 5 -> ofAttempt(oneOf(held.isEmpty() ? jobs : held));
            case 6, 7, 8 -> ofAnybody(oneOf(jobs));
            default -> oneIn(10) ? new QueueRecord.Sweep() : ofSchedule(oneOf(NAMES));
        };
    }

    private boolean hasSecondRules() {
        return log.link >= TestLog.SECOND_RULES;
    }

    private TenantLimits tenantLimits() {
        return new TenantLimits(random.nextInt(3), new StartLimit(random.nextInt(3), oneOf(List.of(1_000, 600_000))));
    }

    private QueueRecord ofSecondRules(LedgerJob job) {
        if (job.isUndoing() && oneIn(2)) {
            return new QueueRecord.Undone(job.id(), job.token(), !oneIn(4));
        }
        return switch (random.nextInt(14)) {
            case 0 -> new QueueRecord.RunNow(job.id());
            case 1 -> new QueueRecord.AcceptPath(job.id());
            case 2 -> new QueueRecord.ForceCancel(job.id());
            case 3 -> new QueueRecord.Pause(oneOf(SERVICES), oneIn(5));
            case 4 -> new QueueRecord.Fail(job.id(), job.token(), "failed", "", false, due());
            case 5 -> new QueueRecord.Undone(job.id(), job.token(), true);
            case 9 -> new QueueRecord.Wait(job.id(), job.token(), due(), 0, QueueRecord.Wait.STUCK_PREFIX + "why");
            case 6, 7 -> submit("");
            case 8 -> oneIn(10) ? new QueueRecord.ShrinkArchive(random.nextInt(32 << 20)) : archive();
            default -> new QueueRecord.OweUndo(job.id(), job.token());
        };
    }

    private QueueRecord archive() {
        LedgerArchive archive = log.state().archive();
        QueueCut cut = log.state().lastCut();
        return new QueueRecord.Archive(
                cut,
                oneIn(5) ? 0 : archive.through(),
                cut.position(),
                archiveFile(),
                archiveFile(),
                archive.files()
                        .map(ArchiveFile::id)
                        .filter(any -> oneIn(4))
                        .limit(8)
                        .toList(),
                oneIn(10) ? log.now : 0,
                oneIn(10) ? log.now : 0,
                oneIn(10));
    }

    private Optional<ArchiveFile> archiveFile() {
        return oneIn(4)
                ? Optional.empty()
                : Optional.of(new ArchiveFile(
                        new BinaryId(random.nextLong(), 2),
                        random.nextInt(8 << 20),
                        0,
                        log.now,
                        log.state().position()));
    }

    private QueueRecord.Submit ifBusy(BusyRule choice) {
        long maxDelay = choice == BusyRule.REPLACE ? random.nextInt(3) * 3_000L : 0;
        return TestLog.job(oneOf(NAMES), due(), new TeamTerms(tenant(), Map.of(), choice, maxDelay, false, false));
    }

    private String tenant() {
        return oneIn(4) ? "" : oneOf(NAMES);
    }

    private QueueRecord ofFlows(LedgerJob job) {
        String name = oneOf(NAMES);
        long version = log.state()
                .value(oneIn(4) ? oneOf(NAMES) : name)
                .map(LedgerValue::version)
                .orElse(0L);
        return switch (random.nextInt(6)) {
            case 0 -> new QueueRecord.Signal(job.id(), name, TestLog.CONTENT);
            case 1 ->
                new QueueRecord.Wait(job.id(), job.token(), due(), job.flow().arrivals() + random.nextInt(3), name);
            case 2 ->
                new QueueRecord.Value(
                        name,
                        oneIn(2) ? Optional.of(version) : Optional.empty(),
                        oneIn(4) ? Optional.empty() : Optional.of(TestLog.CONTENT));
            default -> new QueueRecord.Spawn(job.id(), job.token(), name, submit(""));
        };
    }

    private QueueRecord ofAttempt(LedgerJob job) {
        long token = oneIn(10) ? 1 : job.token();
        return switch (random.nextInt(5)) {
            case 0 -> new QueueRecord.Done(job.id(), token, content());
            case 1 -> new QueueRecord.Fail(job.id(), token, "failed", oneOf(NAMES), oneIn(5), due());
            case 2 -> new QueueRecord.Release(job.id(), token, due());
            case 3 -> new QueueRecord.Step(job.id(), token, oneOf(NAMES), content());
            default -> new QueueRecord.Progress(job.id(), token, oneOf(NAMES));
        };
    }

    private QueueRecord ofAnybody(LedgerJob job) {
        return switch (random.nextInt(8)) {
            case 0 -> new QueueRecord.Cancel(job.id());
            case 1 -> new QueueRecord.Retry(job.id());
            case 2 -> new QueueRecord.Forget(job.id());
            case 3 -> new QueueRecord.Evict(job.id(), job.token(), 1);
            default ->
                new QueueRecord.Evict(
                        job.id(),
                        job.token(),
                        log.state().writer(job.worker().orElse(TestLog.BOB)).lastBatch());
        };
    }

    private QueueRecord ofSchedule(String name) {
        LedgerSchedule old = log.state().schedules().get(name);
        if (old == null || oneIn(3)) {
            return new QueueRecord.Schedule(
                    name,
                    oneOf(List.of("* * * * *", "0 9 * * *")),
                    "UTC",
                    hasSecondRules() && oneIn(2) ? ifBusy(BusyRule.SKIP) : submit(""));
        }
        return oneIn(4)
                ? new QueueRecord.Unschedule(name)
                : new QueueRecord.Tick(name, old.source().record().id(), old.next(), due());
    }

    private QueueRecord.Submit submit(String key) {
        JobTerms terms = new JobTerms(
                oneOf(SERVICES),
                1_000,
                hasSecondRules() && oneIn(2) ? JobTerms.DEFAULT_ATTEMPTS : 1 + random.nextInt(3),
                random.nextInt(3) - 1,
                key,
                oneIn(3) ? oneOf(NAMES) : "",
                hasSecondRules()
                        ? new TeamTerms(
                                tenant(),
                                oneIn(3) ? Map.of("order", oneOf(NAMES)) : Map.of(),
                                BusyRule.WAIT,
                                0,
                                oneIn(3),
                                oneIn(3))
                        : TeamTerms.NONE);
        return new QueueRecord.Submit(terms, due(), 0, 1_000, Map.of(), content());
    }

    private QueueContent content() {
        return oneIn(5)
                ? new QueueContent(MessageType.BYTES, new byte[0], Optional.of(new BinaryId(random.nextLong(), 1)))
                : TestLog.CONTENT;
    }

    private long due() {
        return oneIn(2) ? 0 : log.now + random.nextInt(10_000);
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
