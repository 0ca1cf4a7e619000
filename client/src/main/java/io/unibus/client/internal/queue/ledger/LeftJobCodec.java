package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.MessageLimits;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes a job that has left the ledger, with all that is still shown of it. Its id stands outside these bytes. */
public final class LeftJobCodec {
    private static final List<LedgerJob.Status> STATUS_CODES =
            List.of(LedgerJob.Status.DONE, LedgerJob.Status.CANCELLED, LedgerJob.Status.FAILED);

    private LeftJobCodec() {}

    public static byte[] encode(LedgerJob job) {
        BinaryOutput out = new BinaryOutput();
        job.terms()
                .write(out.endpoint(job.source().submitter()).text(job.terms().service()));
        write(out, job.source().record());
        out.text(job.schedule())
                .number(job.submitted())
                .optional(
                        job.origin(),
                        origin -> out.id(origin.parent()).text(origin.name()).number(origin.token()))
                .number(STATUS_CODES.indexOf(job.status))
                .number(job.ended)
                .number(job.endPosition)
                .number(job.laterEnds)
                .text(job.code)
                .number(job.attempts)
                .number(job.maxAttempts)
                .number(job.token)
                .optional(job.worker, worker -> out.endpoint(worker.sender()).number(worker.number()))
                .text(job.progress)
                .optional(job.result, result -> write(out, result))
                .flag(job.isKeyShared)
                .optional(job.cancelledBy, out::endpoint)
                .optional(job.successor, out::id)
                .number(StateEncoder.UNDO_CODES.indexOf(job.undo.stage()))
                .text(job.undo.cause())
                .list(job.steps, step -> write(out.text(step.name()), step.value()))
                .list(job.failures, failure -> write(out, failure))
                .list(job.flow.children(), child -> write(out, child))
                .list(
                        job.flow.signals(),
                        signal -> write(out.text(signal.name()).endpoint(signal.sender()), signal.record()));
        return out.toBytes();
    }

    private static void write(BinaryOutput out, RecordRef record) {
        out.id(record.id()).number(record.position()).optional(record.file(), out::id);
    }

    private static void write(BinaryOutput out, LedgerJob.Failure failure) {
        out.number(failure.attempt())
                .number(failure.time())
                .text(failure.code())
                .text(failure.text());
    }

    private static void write(BinaryOutput out, LedgerChild child) {
        out.text(child.name())
                .number(child.origin().token())
                .text(child.service())
                .number(child.retries())
                .number(child.attempt())
                .text(child.code())
                .optional(child.result(), result -> write(out, result));
    }

    /**
     * Returns whether the bytes are those of a child, for which it reads only their beginning.
     *
     * @throws MalformedException when that is not the beginning of a job
     */
    public static boolean isChild(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        in.skipEndpoint();
        JobTerms.read(in.text(), in);
        reference(in);
        in.text();
        in.time();
        return in.flag();
    }

    /** @throws MalformedException when the bytes are no such job, which a member may have made up */
    public static LedgerJob decode(BinaryId id, byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        JobSource source = new JobSource(in.endpoint(), JobTerms.read(in.text(), in), reference(in));
        String schedule = in.text();
        long submitted = in.time();
        LedgerJob job = in.flag()
                ? new LedgerJob(new ChildOrigin(in.id(), in.text(), in.number()), source, submitted)
                : new LedgerJob(id, source, schedule, submitted);
        readEnd(job, in);
        in.repeat(() -> job.add(new LedgerJob.Step(in.text(), reference(in))));
        in.repeat(() -> job.failures.add(
                new LedgerJob.Failure(in.count(), in.time(), MessageLimits.requireCode(in.text()), in.text())));
        in.repeat(() ->
                job.flow.put(LedgerChild.open(new ChildOrigin(id, in.text(), in.number()), in.text(), in.number())
                        .ended(in.count(), code(in), in.optional(() -> reference(in)))));
        in.repeat(() -> job.flow.add(new LedgerSignal(in.text(), in.endpoint(), reference(in))));
        in.requireEnd();
        boolean isDone = job.status == LedgerJob.Status.DONE;
        if (!job.id().equals(id)
                || isDone != job.result.isPresent()
                || isDone != job.code.isEmpty()
                || (isDone && job.worker.isEmpty())) {
            throw BinaryInput.malformed("no ledger has ended a job like this");
        }
        return job;
    }

    private static void readEnd(LedgerJob job, BinaryInput in) {
        job.status = STATUS_CODES.get(in.count(STATUS_CODES.size() - 1));
        job.ended = in.time();
        job.endPosition = in.number();
        job.laterEnds = in.count();
        job.code = code(in);
        job.attempts = in.count();
        job.maxAttempts = in.count();
        job.token = in.number();
        job.worker = in.optional(() -> new WriterId(in.endpoint(), in.number()));
        job.progress = QueueLimits.requireProgress(in.text());
        job.result = in.optional(() -> reference(in));
        job.isKeyShared = in.flag();
        job.cancelledBy = in.optional(in::endpoint);
        job.successor = in.optional(in::id);
        JobUndo.Stage stage = StateEncoder.UNDO_CODES.get(in.count(StateEncoder.UNDO_CODES.size() - 1));
        job.undo = new JobUndo(stage, code(in), job.attempts, job.maxAttempts);
    }

    private static RecordRef reference(BinaryInput in) {
        return new RecordRef(in.id(), in.number(), in.optional(in::id));
    }

    private static String code(BinaryInput in) {
        String code = in.text();
        return code.isEmpty() ? code : MessageLimits.requireCode(code);
    }
}
