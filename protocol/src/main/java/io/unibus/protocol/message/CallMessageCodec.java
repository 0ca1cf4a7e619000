package io.unibus.protocol.message;

import static io.unibus.protocol.message.MessageFields.getNumber;
import static io.unibus.protocol.message.MessageFields.getText;
import static io.unibus.protocol.message.MessageFields.putNumber;
import static io.unibus.protocol.message.MessageFields.putText;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes the content of a direct frame, as {@code docs/internals/crypto.md} specifies. Each message is the length of its fields in two
 * bytes, the fields, the length of its body in four bytes, and the body, which only a part has.
 */
public final class CallMessageCodec {
    private static final int OPEN = 1;
    private static final int PART = 2;
    private static final int END = 3;
    private static final int ACK = 4;
    private static final int CANCEL = 5;
    private static final int PROBE = 6;
    private static final int AGAIN = 7;
    private static final int SUSPENDED = 8;

    private static final int CALL_BYTES = Long.BYTES + 1;
    /** More than the lengths, numbers and names of any message take. */
    private static final int FIXED_BYTES = 128;

    private static final int MAX_BYTES_OF_A_CHARACTER = 3;

    private CallMessageCodec() {}

    /** Returns a length that the encoding of a message does not exceed. */
    public static int lengthBound(CallMessage message) {
        int length = FIXED_BYTES;
        if (message instanceof CallMessage.Part part) {
            length += part.bytes().remaining();
        } else if (message instanceof CallMessage.End end) {
            length += MAX_BYTES_OF_A_CHARACTER * end.text().length();
        } else if (message instanceof CallMessage.Open open) {
            for (Map.Entry<String, String> header : open.headers().entrySet()) {
                length += FIXED_BYTES
                        + MAX_BYTES_OF_A_CHARACTER * header.getValue().length();
            }
        }
        return length;
    }

    /** Appends a message to a buffer that has space for its {@link #lengthBound}. */
    public static void encode(CallMessage message, ByteBuffer target) {
        int start = target.position();
        target.putShort((short) 0);
        putFields(message, target);
        target.putShort(start, (short) (target.position() - start - Short.BYTES));
        if (message instanceof CallMessage.Part part) {
            target.putInt(part.bytes().remaining()).put(part.bytes().duplicate());
        } else {
            target.putInt(0);
        }
    }

    private static void putFields(CallMessage message, ByteBuffer target) {
        if (message instanceof CallMessage.Open open) {
            begin(target, OPEN, message);
            putText(target, open.service());
            putNumber(target, open.millisLeft());
            MessageFields.putByte(target, open.headers().size());
            open.headers().forEach((name, value) -> {
                putText(target, name);
                putText(target, value);
            });
            if (open.takesHalfClose()) {
                MessageFields.putByte(target, 1);
            }
        } else if (message instanceof CallMessage.Part part) {
            begin(target, PART, message);
            putNumber(target, part.number());
            putText(target, part.type().value());
            MessageFields.putByte(target, part.isContinued() ? 1 : 0);
        } else if (message instanceof CallMessage.End end) {
            begin(target, END, message);
            putNumber(target, end.number());
            putText(target, end.code());
            putText(target, end.text());
        } else if (message instanceof CallMessage.Ack ack) {
            begin(target, ACK, message);
            putNumber(target, ack.received());
            putNumber(target, ack.takenParts());
            putNumber(target, ack.takenBytes());
            if (ack.windowGrowth() > 0) {
                putNumber(target, ack.windowGrowth());
            }
        } else if (message instanceof CallMessage.Cancel cancel) {
            begin(target, CANCEL, message);
            putText(target, cancel.code());
        } else if (message instanceof CallMessage.Probe probe) {
            begin(target, PROBE, message);
            putNumber(target, probe.sent());
        } else {
            begin(target, message instanceof CallMessage.Again ? AGAIN : SUSPENDED, message);
        }
    }

    private static void begin(ByteBuffer target, int type, CallMessage message) {
        MessageFields.putByte(target, type);
        target.putShort((short) CALL_BYTES).putLong(message.call().number()).put((byte)
                (message.call().isOfSender() ? 1 : 0));
    }

    /**
     * Decodes all messages of a frame, and leaves out those of unknown types.
     *
     * @param content shared with the parts
     * @throws MalformedException when one of them is malformed
     */
    public static List<CallMessage> decode(byte[] content) {
        List<CallMessage> messages = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(content);
        while (rest.hasRemaining()) {
            ByteBuffer fields = take(rest, MessageFields.length(rest, "fields"));
            int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
            if (length < 0 || length > rest.remaining()) {
                throw MessageFields.malformed("it ends within its body");
            }
            ByteBuffer body = take(rest, length);
            int type = MessageFields.getByte(fields, "type");
            if (type >= OPEN && type <= SUSPENDED) {
                messages.add(read(type, fields, body));
            }
        }
        return messages;
    }

    private static ByteBuffer take(ByteBuffer rest, int length) {
        ByteBuffer taken = rest.slice(rest.position(), length);
        rest.position(rest.position() + length);
        return taken;
    }

    private static CallMessage read(int type, ByteBuffer fields, ByteBuffer body) {
        long number = MessageFields.fixed(fields, "call", CALL_BYTES).getLong();
        CallId call = new CallId(MessageFields.inRange(number, "call", 1), MessageFields.toFlag(fields.get(), "side"));
        return switch (type) {
            case OPEN -> readOpen(call, fields);
            case PART -> readPart(call, fields, body);
            case END -> readEnd(call, fields);
            case ACK ->
                new CallMessage.Ack(
                        call,
                        getNumber(fields, "number", 0),
                        getNumber(fields, "taken parts", 0),
                        getNumber(fields, "taken bytes", 0),
                        optionalNumber(fields));
            case CANCEL -> new CallMessage.Cancel(call, MessageLimits.requireCode(getText(fields, "code")));
            case PROBE -> new CallMessage.Probe(call, getNumber(fields, "number", 0));
            case AGAIN -> new CallMessage.Again(call);
            default -> new CallMessage.Suspended(call);
        };
    }

    private static CallMessage readOpen(CallId call, ByteBuffer fields) {
        if (!call.isOfSender()) {
            throw MessageFields.malformed("it opens a call of its receiver");
        }
        String service = MessageLimits.requireService(getText(fields, "service"));
        long millisLeft = getNumber(fields, "time", 0);
        Map<String, String> headers = new TreeMap<>();
        for (int left = MessageFields.getByte(fields, "number of headers"); left > 0; left--) {
            headers.put(getText(fields, "header"), getText(fields, "header"));
        }
        return new CallMessage.Open(
                call,
                service,
                millisLeft,
                Collections.unmodifiableMap(MessageLimits.requireHeaders(headers)),
                beginsWithSetFlag(fields));
    }

    /** Reads an optional number, which is otherwise 0. Any other trailing field is ignored. */
    private static long optionalNumber(ByteBuffer rest) {
        return rest.remaining() >= Short.BYTES + Long.BYTES && rest.getShort() == Long.BYTES
                ? Math.max(0, rest.getLong())
                : 0;
    }

    /** Reads an optional flag. Any other trailing field is ignored. */
    private static boolean beginsWithSetFlag(ByteBuffer rest) {
        return rest.remaining() > Short.BYTES && rest.getShort() == 1 && rest.get() == 1;
    }

    private static CallMessage readPart(CallId call, ByteBuffer fields, ByteBuffer body) {
        if (body.remaining() > MessageLimits.MAX_PART_BYTES) {
            throw MessageFields.malformed("its body has more than " + MessageLimits.MAX_PART_BYTES + " bytes");
        }
        return new CallMessage.Part(
                call,
                getNumber(fields, "number", 1),
                typeOf(getText(fields, "media type")),
                MessageFields.getFlag(fields, "continuation"),
                body);
    }

    private static MessageType typeOf(String name) {
        if (name.equals(MessageType.BYTES.value())) {
            return MessageType.BYTES;
        }
        return name.equals(MessageType.TEXT.value()) ? MessageType.TEXT : new MessageType(name);
    }

    private static CallMessage readEnd(CallId call, ByteBuffer fields) {
        long number = getNumber(fields, "number", 1);
        String code = getText(fields, "code");
        String text = getText(fields, "text");
        if (text.length() > MessageLimits.MAX_TEXT_LENGTH) {
            throw MessageFields.malformed("its text has more than " + MessageLimits.MAX_TEXT_LENGTH + " characters");
        }
        return new CallMessage.End(call, number, code.isEmpty() ? code : MessageLimits.requireCode(code), text);
    }
}
