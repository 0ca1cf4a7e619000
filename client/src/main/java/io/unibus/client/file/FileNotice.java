package io.unibus.client.file;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.FileId;
import java.util.Optional;

/** The message that announces a file. It is its sender's claim, and {@link RoomFiles#find} returns the file's own values. */
public record FileNotice(String id, String name, MessageType type, long size) {

    /** The type of such a message, whose content is JSON. */
    public static final MessageType TYPE = new MessageType("unibus/file");

    /** Returns the notice in a message; empty if that is of another type, or malformed. */
    public static Optional<FileNotice> of(FrameMessage message) {
        if (!message.type().equals(TYPE)) {
            return Optional.empty();
        }
        try {
            JsonObject json = JsonObject.parse(message.bytes());
            return Optional.of(new FileNotice(
                    new FileId(json.requiredString("id")).hex(),
                    FileUpload.requireName(json.requiredString("name")),
                    new MessageType(json.requiredString("type")),
                    json.requiredLong("size")));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** Writes the fields of its JSON. */
    public void writeFields(JsonWriter json) {
        json.field("id", id);
        json.field("name", name);
        json.field("type", type.value());
        json.field("size", size);
    }
}
