package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.RoomMessage;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Subject;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/** A message as one line of JSON, which {@code listen --json} writes and {@code send --json} reads. */
final class MessageJson {
    /** The longest line: the largest message with each byte as an escape and in base64, and the other fields. */
    static final int MAX_LINE_BYTES = 8 * FrameMessage.MAX_BYTES;

    private MessageJson() {}

    /** Returns the JSON object of a message. It has {@code data} whenever it has no {@code text} with the exact bytes. */
    static byte[] write(Subject subject, RoomMessage message) {
        return JsonWriter.object(json -> {
            json.field("room_id", message.room().value());
            json.field("subject", subject.value());
            json.field("id", message.id());
            message.sender().ifPresent(sender -> json.field("sender", sender.nkey()));
            message.senderName().ifPresent(name -> json.field("sender_name", name.value()));
            json.field("mine", message.isMine());
            json.field("sent_at", message.sentAt().toString());
            message.position().ifPresent(position -> json.field("position", position));
            json.field("replay", message.isReplay());
            json.field("type", message.type().value());
            message.file().ifPresent(file -> json.object("file", file::writeFields));
            byte[] bytes = message.bytes();
            if (isText(message)) {
                String text = message.text();
                json.field("text", text);
                if (Arrays.equals(text.getBytes(UTF_8), bytes)) {
                    return;
                }
            }
            json.field("data", Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
        });
    }

    /** Returns whether a message is shown as text. In a room without encryption all are, since none has a type. */
    static boolean isText(RoomMessage message) {
        return message.type().equals(MessageType.TEXT) || message.sender().isEmpty();
    }

    /**
     * Returns the message of a line: its {@code data}, or else its {@code text}. Ignores fields that describe an earlier sending.
     *
     * @param type replaces the type in the line
     * @throws MalformedException when the line is no such object, or the message is too long
     */
    static FrameMessage read(byte[] line, Optional<MessageType> type) {
        JsonObject json = JsonObject.parse(line);
        Optional<MessageType> named = type.or(() -> json.string("type").map(MessageType::new));
        Optional<String> data = json.string("data");
        if (data.isPresent()) {
            return FrameMessage.wrap(named.orElse(MessageType.BYTES), decode(data.get()));
        }
        String text = json.string("text")
                .orElseThrow(() -> new MalformedException("json", "it needs the field text, or data in base64"));
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new MalformedException("json", "field text has half of a surrogate pair");
        }
        return FrameMessage.wrap(named.orElse(MessageType.TEXT), text.getBytes(UTF_8));
    }

    /** Decodes both alphabets of base64, with or without padding. */
    private static byte[] decode(String data) {
        try {
            return Base64.getUrlDecoder().decode(data.replace('+', '-').replace('/', '_'));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("json", "field data must be base64");
        }
    }
}
