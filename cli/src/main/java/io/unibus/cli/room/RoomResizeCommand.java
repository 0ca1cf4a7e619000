package io.unibus.cli.room;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainState;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus room resize}: changes the limits of a queue or a history. */
@Command(
        name = "resize",
        description = {
            "Change the limits of a queue or a history, while its programs run.",
            "",
            "Its jobs, keys, values and conversations stay. The size of a queue only grows. Only an owner may do it. The command asks at a terminal, and a script needs --yes to lower a limit."
        },
        footer = {"", "Example:", "  unibus room resize team.jobs --history-bytes 256M --history 30d"})
final class RoomResizeCommand extends OneRoomCommand {
    @Option(
            names = "--history-bytes",
            paramLabel = "SIZE",
            converter = ArgumentConverters.ToByteSize.class,
            description = "The new size, such as 256M.")
    private @Nullable Long bytes;

    @Option(
            names = "--history",
            paramLabel = "AGE",
            converter = ArgumentConverters.ToHistoryAge.class,
            description = "How long to keep messages or ended jobs from now on, such as 30d.")
    private @Nullable Duration age;

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        if (bytes == null && age == null) {
            throw new ParameterException(spec.commandLine(), "give --history-bytes, --history, or both");
        }
        Optional<ChainState> chain =
                withRooms(identity, client, rooms -> rooms.verify(room)).map(VerifiedChain::state);
        chain.ifPresent(state -> planFor(state, identity).ifPresent(plan -> confirm(plan, state)));
        Optional<HistoryPolicy> shown = chain.flatMap(state -> state.policy().history());
        try (UnibusClient bus = bus(identity, notices()).connect()) {
            HistoryPolicy limits = bus.room(room).resize(present -> changed(present, shown));
            print(room, limits, shown.filter(limits::equals).isEmpty());
        }
    }

    /** Returns empty if nothing changes, or if the library will refuse the change with a better reason. */
    private Optional<ResizePlan> planFor(ChainState chain, Identity identity) {
        boolean isQueue = chain.policy().isQueue();
        return chain.policy()
                .history()
                .map(before -> new ResizePlan(isQueue, before, wanted(before)))
                .filter(plan ->
                        chain.isOwner(identity.endpoint()) && !plan.after().equals(plan.before()))
                .filter(plan ->
                        !isQueue || plan.after().maxBytes() >= plan.before().maxBytes());
    }

    private HistoryPolicy wanted(HistoryPolicy present) {
        return new HistoryPolicy(
                Objects.requireNonNullElse(age, present.maxAge()),
                Objects.requireNonNullElse(bytes, present.maxBytes()));
    }

    private void confirm(ResizePlan plan, ChainState chain) {
        String question = "Resize " + chain.subject() + " " + onBus() + "?";
        PrintWriter err = spec.commandLine().getErr();
        plan.consequences().forEach(notices()::tell);
        if (plan.deletes()) {
            confirmation.require(err, question);
        } else {
            confirmation.askAtTerminal(err, question);
        }
    }

    /** Refuses to lower a limit that another owner has raised since the plan was shown. */
    private HistoryPolicy changed(HistoryPolicy present, Optional<HistoryPolicy> shown) {
        HistoryPolicy next = wanted(present);
        if (shown.filter(present::equals).isEmpty() && new ResizePlan(false, present, next).deletes()) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "another owner has just set the limits to " + ResizePlan.describe(present)
                            + ", so nothing was changed: run the command again if you still want yours");
        }
        return next;
    }

    private void print(RoomId room, HistoryPolicy limits, boolean isChanged) {
        json.print(
                out(),
                fields -> {
                    fields.field("room_id", room.value());
                    fields.field("max_age", limits.ageText());
                    fields.field("max_bytes", limits.maxBytes());
                    fields.field("changed", isChanged);
                },
                () -> out().println("the room " + (isChanged ? "now" : "already") + " keeps "
                        + ResizePlan.describe(limits)));
    }
}
