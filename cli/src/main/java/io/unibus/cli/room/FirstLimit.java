package io.unibus.cli.room;

import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.Rooms;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberRights;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Asks before a room with other members gets its first limit, which cannot be undone. */
public final class FirstLimit {
    /** The form of a list of rights, for the help. */
    public static final String FORM = "read, all, or a list of send, call, call:NAME, serve and serve:NAME";

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    public void confirm(Rooms rooms, RoomId room, MemberRights rights, PrintWriter terminal) {
        rooms.verify(room)
                .map(VerifiedChain::state)
                .filter(chain ->
                        chain.rights().isEmpty() && chain.members().size() > 1 && !rights.equals(MemberRights.ALL))
                .ifPresent(chain -> {
                    terminal.println("This is the first limit in " + chain.subject()
                            + ". Members with unibus 0.3.0 or earlier must then upgrade to use the room."
                            + (chain.policy().history().isPresent()
                                            && !chain.policy().isQueue()
                                    ? " Jobs in its history stop for good."
                                    : ""));
                    terminal.flush();
                    confirmation.require(terminal, "Go on?");
                });
    }

    /** Takes a list of rights. */
    public static final class ToRights implements CommandLine.ITypeConverter<MemberRights> {
        @Override
        public MemberRights convert(String text) {
            try {
                return MemberRights.parse(text);
            } catch (MalformedException e) {
                throw new CommandLine.TypeConversionException(e.getMessage());
            }
        }
    }
}
