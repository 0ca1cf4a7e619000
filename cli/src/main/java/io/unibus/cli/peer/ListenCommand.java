package io.unibus.cli.peer;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.options.StartPosition;
import io.unibus.cli.peer.MessagePrinter.End;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus listen}: prints the messages of rooms. */
@Command(
        name = "listen",
        description = {
            "Print the messages of rooms, one per line, until Ctrl-C or until the reader of the output has ended.",
            "",
            "In an encrypted room, each message is shown with the sender's signed name, or else the sender's"
                    + " endpoint. With several rooms, a line begins with the room's subject. Refused and lost messages, and"
                    + " members who join, leave or are revoked, are reported on standard error."
        },
        footer = {
            "",
            "Examples:",
            "  unibus listen --identity bob.seed team.chat builds",
            "  unibus listen --from 1h --json ROOM | jq .text",
            "  unibus listen --from saved jobs",
            "  unibus listen --count 1 --timeout 30s replies"
        })
public final class ListenCommand extends PeerCommand implements IExitCodeGenerator {
    /** The time in which a reader gets away from the oldest messages, which would otherwise expire before each new start. */
    private static final Duration READING_AFTER_LOSS = Duration.ofSeconds(2);

    @Parameters(arity = "1..*", paramLabel = "ROOM", description = "A room's subject, or its id.")
    private List<String> roomNames = List.of();

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            converter = ArgumentConverters.ToStartPosition.class,
            description = {
                "Where to begin, in a room with history: now, saved (after the last printed message), all, or an"
                        + " age like 1h. With saved, the exit code is 1 if messages are lost.",
                "Default: now; with --until-end, all."
            })
    private @Nullable StartPosition from;

    @Option(
            names = "--else",
            paramLabel = "PLACE",
            converter = ArgumentConverters.ToFirstStart.class,
            description =
                    "With --from saved: where to begin if nothing is saved yet: now, all, or an age. Default: all.")
    private @Nullable StartPosition firstStart;

    @Option(names = "--until-end", description = "Exit after the last message that is stored now.")
    private boolean untilEnd;

    @Option(
            names = "--count",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "Exit after this many messages.")
    private @Nullable Long count;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description =
                    "Exit after listening for this long, like 30s or 5m. The exit code is 75 if --count or --until-end is"
                            + " not reached by then.")
    private @Nullable Duration timeout;

    @Option(names = "--json", description = "Print a JSON object for each message.")
    private boolean json;

    @Option(
            names = "--raw",
            description = "Print only the bytes of each message, and a line feed. They are escaped only on a terminal.")
    private boolean raw;

    @Option(names = "--no-newline", description = "With --raw: print no line feed.")
    private boolean noNewline;

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    private final CompletableFuture<End> end = new CompletableFuture<>();
    private volatile boolean hasLost;
    private ExitCode exitCode = ExitCode.OK;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        StartPosition start = start();
        MessagePrinter printer = new MessagePrinter(System.out, format(), count == null ? Long.MAX_VALUE : count, end);
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        try (PipeWatcher pipe = new PipeWatcher(printer::outputClosed);
                UnibusClient bus = rekeys.applyTo(bus(identity, notices))
                        .firstRoom(roomNames.get(0))
                        .connect()) {
            pipe.start();
            var unused = end.whenComplete((reason, failure) -> bus.stop());
            List<BusRoom> rooms = open(bus, start);
            endWithRooms(rooms, notices);
            if (untilEnd) {
                if (start.isSaved()) {
                    notices.skipRepeats();
                }
                try (BacklogReader backlog = new BacklogReader(rooms, start, printer, end, loss -> lost(start))) {
                    backlog.start();
                    await(bus);
                }
            } else {
                rooms.forEach(room -> MessagePrinter.subscribeWhile(
                        room, start.from(), message -> printer.print(room, message), loss -> lost(start)));
                announce(bus, rooms);
                await(bus);
            }
        }
        conclude(printer.printed());
    }

    /** Ends a saved reader after a loss, which the notices have described. */
    private void lost(StartPosition start) {
        if (start.isSaved()) {
            hasLost = true;
            if (!untilEnd) {
                end.completeOnTimeout(End.DONE, READING_AFTER_LOSS.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    private StartPosition start() {
        if (firstStart != null) {
            if (from == null || !from.isSaved()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--else stands in for a saved position that is missing: give --from saved too");
            }
            return new StartPosition(from.from().orElse(firstStart.from()), true);
        }
        if (from == null) {
            return untilEnd ? StartPosition.ALL : StartPosition.NOW;
        }
        return from;
    }

    private OutputFormat format() {
        if (raw && json) {
            throw new ParameterException(spec.commandLine(), "--json and --raw are two formats: give one of them");
        }
        if (noNewline && !raw) {
            throw new ParameterException(spec.commandLine(), "--no-newline is for the bytes of --raw: give that too");
        }
        if (raw) {
            return noNewline ? OutputFormat.RAW_WITHOUT_NEWLINE : OutputFormat.RAW;
        }
        if (json) {
            return OutputFormat.JSON;
        }
        return roomNames.size() > 1 ? OutputFormat.TEXT_WITH_SUBJECT : OutputFormat.TEXT;
    }

    /** Opens each room once. If one has no history to begin in, fails before anything is printed. */
    private List<BusRoom> open(UnibusClient bus, StartPosition start) {
        Map<RoomId, BusRoom> rooms = new LinkedHashMap<>();
        roomNames.stream().map(bus::room).forEach(room -> rooms.putIfAbsent(room.id(), room));
        if (untilEnd || !start.equals(StartPosition.NOW)) {
            rooms.values().stream()
                    .filter(room -> room.info().policy().history().isEmpty())
                    .forEach(room -> room.history(start.from()).close()); // throws the library's reason
        }
        return List.copyOf(rooms.values());
    }

    /** Fails when the last room is lost, or with {@code --until-end} any. */
    private void endWithRooms(List<BusRoom> rooms, StderrNotices notices) {
        Set<RoomId> left = ConcurrentHashMap.newKeySet();
        rooms.forEach(room -> left.add(room.id()));
        notices.onEnd((room, reason) -> {
            if (left.remove(room) && (left.isEmpty() || untilEnd)) {
                end.completeExceptionally(reason);
            } else {
                notices.tell(String.valueOf(reason.getMessage()));
            }
        });
    }

    private void announce(UnibusClient bus, List<BusRoom> rooms) {
        String subjects = rooms.stream().map(room -> room.subject().value()).collect(Collectors.joining(", "));
        spec.commandLine().getErr().println("listening to " + subjects + " as " + bus.endpoint() + "; Ctrl-C ends it");
        spec.commandLine().getErr().flush();
    }

    private void await(UnibusClient bus) {
        if (timeout != null) {
            end.completeOnTimeout(End.TIMED_OUT, timeout.toSeconds(), TimeUnit.SECONDS);
        }
        bus.run();
        end.complete(End.DONE); // after a signal
    }

    /** Turns the reason of the end into an exit code. */
    private void conclude(long printed) {
        End reason;
        try {
            reason = end.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
        if (reason == End.OUTPUT_CLOSED) {
            StandardOutput.reportLoss();
            exitCode = ExitCode.UNEXPECTED;
        } else if (hasLost) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "the saved reader has lost messages: make up for them, and run the command again to read on");
        } else if (reason == End.TIMED_OUT && (untilEnd || count != null)) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "--timeout has passed after " + printed + (count == null ? "" : " of " + count) + " messages");
        }
    }

    @Override
    public int getExitCode() {
        return exitCode.code();
    }
}
