package io.unibus.client.queue;

import io.unibus.client.QueueReplay;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Holds the verdicts on a whole log against the promises. It keeps its own books, and reads nothing of the ledger's state. */
final class QueueJudge implements QueueReplay.Observer {
    /** The course of one job. */
    static final class Course {
        final QueueRecord.Submit record;

        /** The result's text or the error's code of each end. Only a retry by hand leads to a further one. */
        final List<String> outcomes = new ArrayList<>();

        boolean isOpen = true;
        boolean wasEvicted;
        long endPosition;
        private Optional<WriterId> holder = Optional.empty();
        private long takes;
        private long keyFreeAt = Long.MAX_VALUE;

        Course(QueueRecord.Submit record) {
            this.record = record;
        }
    }

    final Map<BinaryId, Course> courses = new LinkedHashMap<>();
    final List<Long> ticks = new ArrayList<>();

    /** The types of the records that had an effect, and the other verdicts. */
    final Set<String> covered = new TreeSet<>();

    private final List<String> broken;
    private final Duration maxAge;
    private final Set<BinaryId> records = new HashSet<>();
    private final Map<BinaryId, QueueRecord.Submit> schedules = new HashMap<>();
    private final Map<BinaryId, Course> keys = new HashMap<>();
    private final Map<String, List<Course>> groups = new HashMap<>();
    private final Map<WriterId, Instant> heard = new HashMap<>();

    /** @param broken gets each promise that was broken */
    QueueJudge(Duration maxAge, List<String> broken) {
        this.maxAge = maxAge;
        this.broken = broken;
    }

    @Override
    public void counted(StoredFrame frame, QueueBatch batch, QueueLedger.FrameEffect effect) {
        heard.put(batch.writer(), frame.storedAt());
        long ahead = batch.time() - frame.storedAt().toEpochMilli(); // an outage delays a batch
        check(ahead < 60_000 && ahead > -600_000, "a batch has the time of a wrong clock");
        for (int i = 0; i < batch.records().size(); i++) {
            QueueRecord record = batch.records().get(i);
            RecordVerdict verdict = effect.verdicts().get(i);
            check(records.add(batch.ids().get(i)), "a record has counted twice");
            if (verdict.kind() != RecordVerdict.Kind.APPLIED) {
                covered.add(verdict.kind().name());
                continue;
            }
            covered.add(record.getClass().getSimpleName());
            if (record instanceof QueueRecord.Take) {
                verdict.jobs().forEach(job -> taken(courseOf(job), batch.writer()));
            } else if (record instanceof QueueRecord.OfAttempt attempt) {
                attempted(attempt, batch.writer(), frame.storedAt());
                endIfListed(attempt.job(), record, frame, effect);
            } else if (record instanceof QueueRecord.Cancel cancel) {
                endIfListed(cancel.job(), record, frame, effect);
            } else {
                requested(record, batch.ids().get(i), batch);
            }
        }
    }

    private void requested(QueueRecord record, BinaryId id, QueueBatch batch) {
        if (record instanceof QueueRecord.Submit job) {
            add(id, job);
            job.terms()
                    .keyOf(batch.writer().sender())
                    .map(key -> keys.put(key, courseOf(id)))
                    .ifPresent(earlier -> check(earlier.keyFreeAt <= batch.time(), "a key has made two jobs"));
        } else if (record instanceof QueueRecord.Schedule schedule) {
            schedules.put(id, schedule.job());
        } else if (record instanceof QueueRecord.Tick tick) {
            add(tick.job(), Objects.requireNonNull(schedules.get(tick.schedule())));
            ticks.add(tick.time());
        } else if (record instanceof QueueRecord.Retry retry) {
            open(courseOf(retry.job()));
        } else if (record instanceof QueueRecord.Forget forget) {
            check(!courseOf(forget.job()).isOpen, "an open job was forgotten");
            courseOf(forget.job()).keyFreeAt = 0;
        } else if (record instanceof QueueRecord.Sweep) {
            keys.values().removeIf(course -> course.keyFreeAt <= batch.time());
        }
    }

    private void add(BinaryId id, QueueRecord.Submit job) {
        check(courses.put(id, new Course(job)) == null, "a submission or a tick has made two jobs");
        open(courseOf(id));
    }

    private void open(Course course) {
        course.isOpen = true;
        course.keyFreeAt = Long.MAX_VALUE;
        groupOf(course).remove(course);
        groupOf(course).add(course);
    }

    private void taken(Course course, WriterId writer) {
        check(course.isOpen && course.holder.isEmpty(), "a job was taken that did not wait");
        check(
                course.record.terms().group().isEmpty() || groupOf(course).indexOf(course) == 0,
                "a job has overtaken another of its group");
        course.holder = Optional.of(writer);
        course.takes++;
    }

    private void attempted(QueueRecord.OfAttempt record, WriterId writer, Instant now) {
        Course course = courseOf(record.job());
        check(course.holder.isPresent() && record.token() == course.takes, "an attempt has counted after its end");
        course.holder
                .filter(holder -> !holder.equals(writer))
                .map(heard::get)
                .ifPresent(last -> check(
                        record instanceof QueueRecord.Evict
                                && !now.isBefore(
                                        last.plusMillis(course.record.terms().leaseMillis())),
                        "a worker has lost a job within its lease"));
        course.wasEvicted |= record instanceof QueueRecord.Evict;
        if (!(record instanceof QueueRecord.Step || record instanceof QueueRecord.Progress)) {
            course.holder = Optional.empty();
        }
    }

    private void endIfListed(BinaryId id, QueueRecord record, StoredFrame frame, QueueLedger.FrameEffect effect) {
        Course course = courseOf(id);
        effect.ended().stream()
                .filter(job -> job.id().equals(id) && course.holder.isEmpty())
                .findFirst()
                .ifPresent(job -> {
                    check(course.isOpen || course.endPosition == frame.position(), "a job has ended twice");
                    course.outcomes.add(
                            record instanceof QueueRecord.Done done
                                    ? new String(done.result().bytes(), StandardCharsets.UTF_8)
                                    : job.code());
                    course.isOpen = false;
                    course.endPosition = frame.position();
                    course.keyFreeAt = job.status() == LedgerJob.Status.CANCELLED ? 0 : job.ended() + maxAge.toMillis();
                    groupOf(course).remove(course);
                });
    }

    private Course courseOf(BinaryId job) {
        return Objects.requireNonNull(courses.get(job));
    }

    private List<Course> groupOf(Course course) {
        return groups.computeIfAbsent(course.record.terms().group(), first -> new ArrayList<>());
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
