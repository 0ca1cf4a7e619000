package io.unibus.mcp.rooms;

import io.unibus.client.job.RoomValues;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.frame.MessageType;
import java.util.List;

/** The tools {@code list_values}, {@code get_value}, {@code put_value} and {@code delete_value}. */
final class ValueTools {
    private final RoomAccess access;

    ValueTools(RoomAccess access) {
        this.access = access;
    }

    JsonMap list(ToolArguments arguments) throws InterruptedException {
        long offset = arguments.integer("offset");
        List<RoomValues.ValueInfo> all = valuesOf(arguments).list(arguments.text("prefix"));
        BoundedList listed = new BoundedList();
        for (int index = (int) offset; index < all.size(); index++) {
            if (!listed.add(describe(all.get(index)))) {
                return ToolResult.of(
                        Json.object().with("values", listed.toJson()).with("next_offset", index));
            }
        }
        return ToolResult.of(Json.object().with("values", listed.toJson()));
    }

    private static JsonMap describe(RoomValues.ValueInfo value) {
        return Json.object()
                .with("version", value.version())
                .with(UntrustedText.FIELD, UntrustedText.of(value.name(), UntrustedText.MAX_SIZE));
    }

    JsonMap get(ToolArguments arguments) throws InterruptedException {
        return ToolResult.of(valuesOf(arguments)
                .get(arguments.text("name"))
                .map(value -> Json.object()
                        .with("version", value.version())
                        .with("sender", MemberJson.of(value.writer(), value.writerName()))
                        .with(
                                UntrustedText.FIELD,
                                UntrustedText.of(
                                        value.content().bytes(), value.content().size())))
                .orElse(Json.object().with("version", RoomValues.ABSENT)));
    }

    JsonMap put(ToolArguments arguments) throws InterruptedException {
        byte[] text = arguments.smallText("text");
        long version = valuesOf(arguments)
                .put(arguments.text("name"), MessageType.TEXT, text, arguments.optionalInteger("if_version"));
        return ToolResult.of(Json.object().with("version", version));
    }

    JsonMap delete(ToolArguments arguments) throws InterruptedException {
        boolean existed = valuesOf(arguments).delete(arguments.text("name"), arguments.optionalInteger("if_version"));
        return ToolResult.of(Json.object().with("deleted", existed));
    }

    private RoomValues valuesOf(ToolArguments arguments) throws InterruptedException {
        return access.room(arguments.text("room")).bus().values();
    }
}
