package io.unibus.cli.sharedvalue;

import io.unibus.cli.call.BusRoomCommand;
import io.unibus.cli.options.ContentJson;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.Identity;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.chain.MemberName;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;

/** A command about the values of one queue. */
abstract class ValueSubcommand extends BusRoomCommand {
    @Mixin
    final JsonOption json = new JsonOption();

    final void withValues(Identity identity, Consumer<RoomValues> action) {
        inRoom(identity, notices(), (bus, room) -> action.accept(room.values()));
    }

    final void printJson(Json view) {
        out().println(PrintableText.ofJson(view.toBytes()));
    }

    final FatalException absent(String name) {
        return new FatalException(
                ExitCode.UNEXPECTED,
                "the queue has no value '" + PrintableText.of(name) + "': `unibus value list " + roomName()
                        + "` shows the names");
    }

    static JsonMap view(String name, long version) {
        return Json.object().with("name", name).with("version", version);
    }

    static JsonMap view(RoomValues.ValueInfo value) {
        return view(value.name(), value.version())
                .with("writer", value.writer().nkey())
                .withOptional("writer_name", value.writerName().map(MemberName::value));
    }

    static JsonMap view(String name, Optional<SharedValue> state) {
        return state.map(value -> view(new RoomValues.ValueInfo(
                                name, value.version(), value.writer(), value.writerName()))
                        .withAll(ContentJson.of(value.content())))
                .orElseGet(() -> view(name, RoomValues.ABSENT));
    }
}
