package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.log.HeldFiles;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.ResultName;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.internal.file.FileReservation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Stores the results and large steps of one service. Their files wait for space, and a result displaces old ones if the offer allows that. Thread-safe. */
final class ResultSpace {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /** The time that a waiting submitter gets to fetch a result before that may give way. */
    private static final long LEAST_AGE_MILLIS = 10_000;

    private static final long LIST_INTERVAL = Duration.ofSeconds(5).toNanos();

    /** The time for which a step waits for space that may become free. The files of an ended job take about seven minutes. */
    private static final long STEP_PATIENCE = Duration.ofMinutes(10).toNanos();

    /** Bounds the memory of uploads. A result that waits for space holds no permit. */
    private static final int MAX_UPLOADS = 8;

    private static final HeldFiles.SpaceWait NO_WAIT = refusal -> {
        throw refusal;
    };

    private final QueueLog log;
    private final LiveLedger live;
    private final ServiceOffer offer;
    private final ChildSpace children;
    private final SpaceOutlook outlook;
    private final Semaphore uploads = new Semaphore(MAX_UPLOADS, true);

    /** The jobs whose results may give way, oldest first. */
    @GuardedBy("live")
    private final Queue<DoneJob> droppable = new ArrayDeque<>();

    @GuardedBy("live")
    private long listAt;

    ResultSpace(QueueLog log, ServiceOffer offer, ChildSpace children) {
        this.children = children;
        this.log = log;
        this.live = log.live();
        this.offer = offer;
        this.outlook = new SpaceOutlook(log);
    }

    /** @param pause waits for a time, and throws when the attempt has ended */
    QueueContent store(QueueAttempt attempt, JobContent content, Consumer<Duration> pause) {
        if (content.size() > offer.inlineLimit()) {
            return upload(attempt, content, pause, true);
        }
        if (attempt.job.origin().isPresent() && !children.holdsResult(content.size())) {
            try {
                return upload(attempt, content, pause, false);
            } catch (ProblemException e) {
                ClientLog.debug("the result of a child stays in the queue: {0}", e.getMessage());
            }
        }
        return new QueueContent(content.type(), content.bytes());
    }

    private QueueContent upload(
            QueueAttempt attempt, JobContent content, Consumer<Duration> pause, boolean waitsForSpace) {
        ResultName name = new ResultName(
                offer.name(),
                attempt.job.id(),
                attempt.number,
                attempt.job.source().submitter());
        try (Upload upload = new Upload(attempt, pause)) {
            upload.awaitTurn();
            HeldFiles.SpaceWait whenFull = waitsForSpace ? refusal -> awaitSpaceForResult(upload, refusal) : NO_WAIT;
            return QueueFiles.referenceTo(
                    log.host().files().holdResult(name.text(), content, whenFull), content.type(), content.size());
        }
    }

    private void awaitSpaceForResult(Upload upload, ProblemException refusal) {
        if (FileReservation.isRefusedForGood(refusal.detail())) {
            throw upload.attempt.space.refuse(refusal.code(), "the result cannot be stored. " + refusal.detail());
        }
        if (!offer.dropsOldResults() || !dropOldest()) {
            var unused = outlook.after(refusal, upload.attempt.job.id()); // a result waits whatever the prospect is
            upload.awaitSpace(
                    "its result", refusal, "delete files that `unibus file list --all` shows, or raise the limit");
        }
    }

    /** Stores the value of a step as a file, or throws the node's refusal. */
    QueueContent storeStep(QueueAttempt attempt, JobContent value, Consumer<Duration> pause) {
        String name = "step of " + offer.name() + " job " + attempt.job.id();
        try (Upload upload = new Upload(attempt, pause)) {
            upload.awaitTurn();
            return QueueFiles.referenceTo(
                    log.host().files().holdResult(name, value, new StepWait(upload)), value.type(), value.size());
        }
    }

    /** Waits only for space that becomes free by itself, since open jobs may hold all of it, and may need this slot to end. */
    private final class StepWait implements HeldFiles.SpaceWait {
        private final Upload upload;
        private long deadline = live.clock().now() + STEP_PATIENCE;
        private boolean isLastTry;

        StepWait(Upload upload) {
            this.upload = upload;
        }

        @Override
        public void after(ProblemException refusal) {
            if (FileReservation.isRefusedForGood(refusal.detail())) {
                throw refusal;
            }
            SpaceOutlook.Prospect prospect = outlook.after(refusal, upload.attempt.job.id());
            if (prospect == SpaceOutlook.Prospect.CERTAIN) {
                deadline = live.clock().now() + STEP_PATIENCE;
            }
            boolean isFutile =
                    prospect == SpaceOutlook.Prospect.NONE || live.clock().now() > deadline;
            if (isFutile && isLastTry) {
                throw refusal;
            }
            isLastTry = isFutile; // the space may have become free since the refusal
            if (!isFutile) {
                upload.awaitSpace("a step", refusal, "the files of ended jobs are freed within minutes");
            }
        }
    }

    private final class Upload implements AutoCloseable {
        private final QueueAttempt attempt;
        private final Consumer<Duration> pause;
        private boolean hasTurn;
        private boolean hasWaited;

        Upload(QueueAttempt attempt, Consumer<Duration> pause) {
            this.attempt = attempt;
            this.pause = pause;
        }

        void awaitTurn() {
            try {
                uploads.acquire();
                hasTurn = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClientClosedException("the upload of the result was stopped");
            }
        }

        /** Pauses without its turn, and shows why. */
        void awaitSpace(String what, ProblemException refusal, String advice) {
            if (!hasWaited) {
                hasWaited = true;
                attempt.space.beginWait(what + " (" + refusal.code() + "): " + advice);
                ClientLog.warn("job {0} waits for space for {1}. {2}", attempt.label, what, refusal.detail());
            }
            hasTurn = false;
            uploads.release();
            pause.accept(RETRY_DELAY);
            awaitTurn();
        }

        @Override
        public void close() {
            if (hasTurn) {
                uploads.release();
            }
            if (hasWaited) {
                attempt.space.endWait();
            }
        }
    }

    /** Returns whether it has deleted a result. */
    private boolean dropOldest() {
        try {
            listIfDue();
            DoneJob oldest;
            synchronized (live) {
                oldest = droppable.peek();
                if (oldest == null || Math.abs(log.host().runtime().millis() - oldest.ended()) < LEAST_AGE_MILLIS) {
                    return false;
                }
                droppable.remove();
            }
            log.host().files().delete(oldest.file().orElseThrow().toString());
            return true;
        } catch (ClientException e) { // an outage, or another worker was quicker
            ClientLog.debug("no old result was dropped: {0}", e.getMessage());
            return e instanceof ProblemException problem && problem.hasCode("file-not-found");
        }
    }

    private void listIfDue() {
        synchronized (live) {
            if (!droppable.isEmpty() || live.clock().now() < listAt) {
                return;
            }
            listAt = live.clock().now() + LIST_INTERVAL;
        }
        Set<BinaryId> own = log.host().files().listAll().stream()
                .filter(file -> file.kind() == StoredFile.Kind.JOB
                        && file.sender().equals(log.writer().id().sender()))
                .filter(file -> ResultName.of(file)
                        .filter(name -> name.service().equals(offer.name()))
                        .isPresent())
                .map(file -> BinaryId.parse(file.id()))
                .collect(Collectors.toSet());
        synchronized (live) {
            droppable.addAll(live.state().doneJobs().stream()
                    .filter(job -> job.file().filter(own::contains).isPresent())
                    .toList());
        }
    }
}
