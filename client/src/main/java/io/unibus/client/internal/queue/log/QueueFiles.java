package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RecordContents;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Keeps large contents in stored files, and follows which of those the ledger needs. Thread-safe. */
public final class QueueFiles implements LedgerObserver {

    private final QueueHost host;
    private final LiveLedger live;
    private final WriterId self;
    private final SerialTask task;

    /** The requests that tell the node what became of this client's files. */
    private final Queue<Runnable> notices = new ConcurrentLinkedQueue<>();

    /** The files of the last cut, and those that records have named since. */
    @GuardedBy("live")
    private final Set<String> named = new HashSet<>();

    public QueueFiles(QueueHost host, LiveLedger live, WriterId self) {
        this.host = host;
        this.live = live;
        this.self = self;
        this.task = host.task(this::sendNotices);
    }

    public static boolean needsFile(JobRequest request) {
        return request.content().size() > request.inlineLimit();
    }

    /** Returns a content as a record holds it. A large one is uploaded first, and the record gets its id and its size. */
    public QueueContent store(JobRequest request, Duration timeout) {
        JobContent content = request.content();
        if (!needsFile(request)) {
            return new QueueContent(content.type(), content.bytes());
        }
        return referenceTo(host.files().hold(content, timeout), content.type(), content.size());
    }

    public static QueueContent referenceTo(String file, MessageType type, long size) {
        return new QueueContent(type, new BinaryOutput().number(size).toBytes(), Optional.of(BinaryId.parse(file)));
    }

    /** Returns the content of a record for the program, without reading its file yet. */
    public JobContent contentOf(QueueContent content, Duration timeout) {
        return contentOf(content, host.files(), timeout);
    }

    public static JobContent contentOf(QueueContent content, HeldFiles files, Duration timeout) {
        if (content.file().isEmpty()) {
            return JobContent.of(content.type(), content.bytes());
        }
        String id = content.file().get().toString();
        long size = new BinaryInput(ByteBuffer.wrap(content.bytes())).number();
        return JobContent.stored(content.type(), size, id, () -> files.open(id, size, timeout));
    }

    /** Deletes the file of a content that no record with an effect names. Never blocks. */
    public void discard(QueueContent content) {
        content.file().ifPresent(this::discard);
    }

    void discard(BinaryId file) {
        notify(() -> host.files().delete(file.toString()));
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            named.clear();
            named.addAll(live.state().files());
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            long position = frame.position();
            Iterator<RecordVerdict> verdicts = effect.verdicts().iterator();
            for (QueueRecord record : counted.map(QueueBatch::records).orElse(List.of())) {
                if (verdicts.next().kind() == RecordVerdict.Kind.FULL && record instanceof QueueRecord.OfAttempt) {
                    continue; // its worker writes it again, so no checkpoint may free its file
                }
                for (BinaryId file : RecordContents.filesOf(record)) {
                    String id = file.toString();
                    if (named.add(id) && counted.orElseThrow().writer().equals(self)) {
                        notify(() -> host.files().attach(id, position));
                    }
                }
            }
            if (effect.cut().isPresent()) {
                named.clear();
                named.addAll(effect.cut().get().manifest().files());
            }
        }
    }

    /** Returns whether a new checkpoint would let the node free a file. */
    public boolean hasUnneeded() {
        synchronized (live) {
            return !named.isEmpty() && live.state().files().size() < named.size();
        }
    }

    public boolean isIdle() {
        return notices.isEmpty();
    }

    private void notify(Runnable notice) {
        notices.add(notice);
        task.request();
    }

    /** Sends the notices. One that fails loses nothing: the node then frees the file later. */
    private void sendNotices() {
        for (Runnable notice = notices.peek(); notice != null && !live.isClosed(); notice = notices.peek()) {
            try {
                notice.run();
            } catch (ClientException e) {
                ClientLog.debug("the node was not told about the file of a job: {0}", e.getMessage());
            }
            notices.remove();
        }
    }
}
