package io.unibus.protocol.message;

import static io.unibus.protocol.message.MessageFields.getNumber;
import static io.unibus.protocol.message.MessageFields.getText;
import static io.unibus.protocol.message.MessageFields.putNumber;
import static io.unibus.protocol.message.MessageFields.putText;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** Encodes the records of jobs as messages whose content is a list of fields, as {@code docs/internals/job-records.md} specifies. */
public final class JobRecordCodec {
    private static final MessageType JOB = new MessageType("unibus/job");
    private static final MessageType CLAIM = new MessageType("unibus/claim");
    private static final MessageType DONE = new MessageType("unibus/done");
    /** More than a record takes without its content. */
    private static final int FIELD_BYTES = 1_024;

    private JobRecordCodec() {}

    /** Returns whether messages of a type are records, well-formed or not. */
    public static boolean isRecord(MessageType type) {
        return type.equals(JOB)
                || type.equals(CLAIM)
                || type.equals(DONE)
                || type.value().equals("unibus/queue");
    }

    public static FrameMessage encode(JobRecord record) {
        if (record instanceof JobRecord.Job job) {
            ByteBuffer fields = ByteBuffer.allocate(FIELD_BYTES + job.content().length);
            putNumber(fields, job.ticket());
            putText(fields, job.service());
            putNumber(fields, job.lease().toMillis());
            putNumber(fields, job.attempts());
            putText(fields, job.key().orElse(""));
            putContent(fields, job.type(), job.content());
            return message(JOB, fields);
        }
        if (record instanceof JobRecord.Claim claim) {
            ByteBuffer fields = ByteBuffer.allocate(FIELD_BYTES);
            putText(fields, claim.job());
            putNumber(fields, claim.ticket());
            putText(fields, claim.previous());
            return message(CLAIM, fields);
        }
        JobRecord.Done done = (JobRecord.Done) record;
        ByteBuffer fields = ByteBuffer.allocate(FIELD_BYTES + done.content().length);
        putText(fields, done.job());
        putNumber(fields, done.ticket());
        putText(fields, done.error().orElse(""));
        putContent(fields, done.type(), done.content());
        return message(DONE, fields);
    }

    /** Writes content after a field with its length, since it may be longer than a field. */
    private static void putContent(ByteBuffer fields, MessageType type, byte[] content) {
        putText(fields, type.value());
        putNumber(fields, content.length);
        fields.put(content);
    }

    private static FrameMessage message(MessageType type, ByteBuffer fields) {
        byte[] written = new byte[fields.position()];
        fields.get(0, written);
        return FrameMessage.wrap(type, written);
    }

    /**
     * Decodes a message; empty when it has another type.
     *
     * @throws MalformedException when it is malformed
     */
    public static Optional<JobRecord> decode(FrameMessage message) {
        ByteBuffer fields = message.buffer();
        if (message.type().equals(JOB)) {
            return Optional.of(new JobRecord.Job(
                    getNumber(fields, "ticket", 0),
                    getText(fields, "service"),
                    Duration.ofMillis(getNumber(fields, "lease", 0)),
                    (int) Math.min(Integer.MAX_VALUE, getNumber(fields, "attempts", 0)),
                    getOptional(fields, "key"),
                    new MessageType(getText(fields, "type")),
                    getContent(fields)));
        }
        if (message.type().equals(CLAIM)) {
            return Optional.of(new JobRecord.Claim(
                    getText(fields, "job"), getNumber(fields, "ticket", 0), getText(fields, "previous record")));
        }
        if (message.type().equals(DONE)) {
            return Optional.of(new JobRecord.Done(
                    getText(fields, "job"),
                    getNumber(fields, "ticket", 0),
                    getOptional(fields, "error"),
                    new MessageType(getText(fields, "type")),
                    getContent(fields)));
        }
        return Optional.empty();
    }

    private static Optional<String> getOptional(ByteBuffer fields, String name) {
        return Optional.of(getText(fields, name)).filter(text -> !text.isEmpty());
    }

    private static byte[] getContent(ByteBuffer fields) {
        long length = getNumber(fields, "length", 0);
        if (length > fields.remaining()) {
            throw MessageFields.malformed("it ends within its content");
        }
        byte[] content = new byte[(int) length];
        fields.get(content);
        return content;
    }
}
