package io.unibus.mcp.rooms;

import io.unibus.client.RoomMessage;
import io.unibus.client.file.FileNotice;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FileViews;
import io.unibus.protocol.frame.MessageType;
import java.time.temporal.ChronoUnit;

/**
 * A message as {@code read} returns it.
 *
 * @param size the number of its characters in a result
 */
record ShownMessage(JsonMap json, boolean isMine, int size) {
    static ShownMessage of(RoomMessage message) {
        byte[] bytes = message.bytes();
        JsonMap content = message.file()
                .map(file -> Json.object().with("file", shown(file)))
                .orElseGet(() -> UntrustedText.of(bytes, bytes.length));
        JsonMap json = message.sender()
                .map(sender -> Json.object().with("sender", MemberJson.of(sender, message.senderName())))
                .orElse(Json.object())
                .with("mine", message.isMine())
                .with(
                        "sent_at",
                        message.sentAt().truncatedTo(ChronoUnit.SECONDS).toString())
                .with(
                        UntrustedText.FIELD,
                        message.type().equals(MessageType.TEXT)
                                ? content
                                : content.with("type", message.type().value()));
        return new ShownMessage(
                json, message.isMine(), UntrustedText.render(json).length());
    }

    private static JsonMap shown(FileNotice file) {
        return FileViews.notice(file)
                .with(
                        "name",
                        UntrustedText.of(file.name(), UntrustedText.MAX_SIZE).requiredText("text"));
    }

    /** Returns its size, and never the content. */
    @Override
    public String toString() {
        return "ShownMessage[" + size + " characters]";
    }
}
