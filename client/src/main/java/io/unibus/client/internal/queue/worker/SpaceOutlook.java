package io.unibus.client.internal.queue.worker;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.internal.file.FileReservation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tells whether the space for files will become free by itself, so that a step should wait for it. Thread-safe. */
final class SpaceOutlook {
    enum Prospect {
        /** Ended jobs of this queue hold files, which the node frees within minutes. */
        CERTAIN,
        /** Jobs that may end soon hold files, or other rooms do, whose jobs this queue cannot see. */
        POSSIBLE,
        NONE
    }

    private static final long SURVEY_INTERVAL = Duration.ofSeconds(10).toNanos();

    /** @param mostBytes the most that the files of this room can count against a limit */
    private record Survey(long time, boolean hasEnded, boolean hasUploads, Set<BinaryId> running, long mostBytes) {}

    private final QueueLog log;
    private final LiveLedger live;
    private volatile Optional<Survey> last = Optional.empty();

    SpaceOutlook(QueueLog log) {
        this.log = log;
        this.live = log.live();
    }

    /** Judges the refusal of a job's file, and lets the archive give way if only that helps. It may ask a node. */
    Prospect after(ProblemException refusal, BinaryId job) {
        Survey survey;
        try {
            survey = last.filter(recent -> live.clock().now() - recent.time() < SURVEY_INTERVAL)
                    .orElseGet(this::survey);
        } catch (ClientException e) {
            ClientLog.debug("the files of the queue are not listed: {0}", e.getMessage());
            return Prospect.POSSIBLE;
        }
        if (survey.hasEnded() || log.archive().giveWay(refusal)) {
            return Prospect.CERTAIN;
        }
        boolean mayEnd = survey.hasUploads()
                || survey.running().stream().anyMatch(other -> !other.equals(job))
                || FileReservation.takenBytesIn(refusal.detail()).orElse(0) > survey.mostBytes();
        return mayEnd ? Prospect.POSSIBLE : Prospect.NONE;
    }

    /** Stores the content of a job's child, and waits for the space that ended jobs hold. */
    QueueContent storeChild(JobRequest child, BinaryId parent, Consumer<Duration> pause) {
        while (true) {
            try {
                return log.files().store(child, BoundedWaits.FOR_EVER);
            } catch (ProblemException e) {
                if (FileReservation.lackingBytesIn(e.detail()).isEmpty()
                        || FileReservation.isRefusedForGood(e.detail())
                        || after(e, parent) != Prospect.CERTAIN) {
                    throw e;
                }
                pause.accept(Duration.ofSeconds(2));
            }
        }
    }

    private Survey survey() {
        List<StoredFile> files = log.host().files().listAll();
        Set<String> needed;
        Set<BinaryId> running;
        synchronized (live) {
            needed = Set.copyOf(live.state().files());
            running = live.state().jobs().stream()
                    .filter(job -> job.status() == LedgerJob.Status.RUNNING
                            && job.records().anyMatch(record -> record.file().isPresent()))
                    .map(LedgerJob::id)
                    .collect(Collectors.toSet());
        }
        Survey survey = new Survey(
                live.clock().now(),
                files.stream().anyMatch(file -> file.kind() == StoredFile.Kind.JOB && !needed.contains(file.id())),
                files.stream().anyMatch(file -> file.kind() == StoredFile.Kind.UNFINISHED),
                running,
                files.stream()
                        .mapToLong(
                                file -> (file.size() / FileReservation.PLAIN_BYTES + 2) * FileReservation.CHUNK_BYTES)
                        .sum());
        last = Optional.of(survey);
        return survey;
    }
}
