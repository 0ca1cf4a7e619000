package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Writes the records of jobs in a history as releases up to 0.7.0 did. All contents are text, and all tickets are 1. */
public final class HistoryJobRecords {
    private HistoryJobRecords() {}

    /** @param key empty for none */
    public static FrameMessage job(String service, String key, String content) {
        return message("unibus/job", content, 1L, service, 60_000L, 3L, key);
    }

    /** Returns the first claim of a job. */
    public static FrameMessage claim(String job) {
        return FrameMessage.wrap(
                new MessageType("unibus/claim"), fields(job, 1L, job).toByteArray());
    }

    /** @param error empty for a success */
    public static FrameMessage done(String job, String error, String content) {
        return message("unibus/done", content, job, 1L, error);
    }

    private static FrameMessage message(String type, String content, Object... head) {
        byte[] bytes = content.getBytes(UTF_8);
        ByteArrayOutputStream out = fields(head);
        out.writeBytes(fields(MessageType.TEXT.value(), (long) bytes.length).toByteArray());
        out.writeBytes(bytes);
        return FrameMessage.wrap(new MessageType(type), out.toByteArray());
    }

    private static ByteArrayOutputStream fields(Object... values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Object value : values) {
            byte[] field = value instanceof Long number
                    ? ByteBuffer.allocate(8).putLong(number).array()
                    : value.toString().getBytes(UTF_8);
            out.writeBytes(ByteBuffer.allocate(2).putShort((short) field.length).array());
            out.writeBytes(field);
        }
        return out;
    }
}
