package io.unibus.node.cli.peer;

import io.unibus.client.ChainRollback;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.node.cli.terminal.ConfirmationPrompt;
import io.unibus.node.cli.terminal.TextTable;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus room accept-rollback}: accepts the shorter chain that a node has after a restore from a backup. */
@Command(
        name = "accept-rollback",
        description = {
            "Accept that the node has lost links of a room's chain, for example after a restore from a backup.",
            "",
            "Members who were removed by a lost link are members again: remove them again, or rekey, before"
                    + " anybody sends messages."
        },
        footer = {"", "Example:", "  unibus room accept-rollback --identity alice.seed team.chat"})
final class RoomRollbackCommand extends OneRoomCommand {
    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        withRooms(identity, client, rooms -> {
            ChainRollback rollback = rooms.rollback(room);
            int lost = rollback.givenUp().size();
            if (lost > 0) {
                accept(rollback);
            }
            json.print(
                    out(),
                    fields -> {
                        fields.field("room_id", room.value());
                        fields.field("links_given_up", lost);
                    },
                    () -> out().println(
                                    lost == 0
                                            ? "nothing to accept: the node has all links of room " + room
                                                    + " that were verified here"
                                            : "the chain of room " + room
                                                    + " is now that of the node; an owner must rekey the room next,"
                                                    + " with `unibus room rekey " + room + "`"));
            return room;
        });
    }

    private void accept(ChainRollback rollback) {
        PrintWriter terminal = spec.commandLine().getErr();
        terminal.println("The node has lost these links, which were verified here:");
        TextTable table = new TextTable("LINK", "TIME", "AUTHOR", "CHANGE");
        rollback.givenUp().stream().map(RoomLink::content).forEach(link -> row(table, link));
        table.print(terminal);
        terminal.println();
        terminal.println("Without them, the members are:");
        RoomVerifyCommand.members(rollback.chain()).print(terminal);
        confirmation.require(terminal, "Accept the loss of these links?");
        rollback.accept();
    }

    private static void row(TextTable table, LinkContent link) {
        String changes = link.actions().stream()
                .map(action -> (action instanceof LinkAction.Remove ? "removes " : "adds ") + action.endpoint())
                .collect(Collectors.joining(", "));
        table.row(
                link.number(),
                link.time(),
                link.author(),
                changes.isEmpty() ? "begins epoch " + link.epoch() : changes);
    }
}
