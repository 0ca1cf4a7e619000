package io.unibus.cli.call;

import io.unibus.cli.peer.AccessLog;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.Subject;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that offers services in one room. */
public abstract class ServingCommand extends BusRoomCommand {
    @Option(
            names = "--access-log",
            paramLabel = "FILE",
            description = "Append who has called what to this file, as lines of JSON, refusals included.")
    private @Nullable Path accessLog;

    /** Acts like {@link #inRoom}, and writes the access log. */
    protected final void serveInRoom(
            Identity identity, StderrNotices notices, BiConsumer<UnibusClient, BusRoom> action) {
        Optional<AccessLog> log = Optional.ofNullable(accessLog).map(file -> AccessLog.open(file, notices::tell));
        UnibusClientBuilder builder = builder(identity, notices);
        log.ifPresent(builder::hook);
        try (UnibusClient bus = builder.connect()) {
            BusRoom room = roomIn(bus);
            Subject subject = room.subject();
            log.ifPresent(open -> notices.handleRefusedCalls(call -> open.refused(subject, call)));
            action.accept(bus, room);
        }
    }
}
