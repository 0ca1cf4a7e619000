package io.unibus.cli.room;

import io.unibus.cli.options.Peer;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.VerifiedChain;
import io.unibus.client.internal.invitation.JobsAtRisk;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Asks before a room with other members or open jobs gets its first limit, which cannot be undone. */
public final class FirstLimit {
    /** The form of a list of rights, for the help. */
    public static final String FORM = "read, all, or a list of send, call, call:NAME, serve and serve:NAME";

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    /** Asks before somebody is invited with rights of its own. */
    public void confirmInvitation(Peer owner, Rooms rooms, RoomId room, MemberRights rights, PrintWriter terminal) {
        rooms.verify(room).map(VerifiedChain::state).ifPresent(chain -> {
            if (rights.equals(MemberRights.ALL) && JobsAtRisk.canBeIn(chain)) {
                new StderrNotices(terminal).tell(JobsAtRisk.unsignedGrant(chain));
            } else {
                confirm(owner, chain, rights, terminal);
            }
        });
    }

    /** Asks before rights are signed. A script is stopped only if jobs are open, or if it limits a room with other members. */
    void confirm(Peer owner, ChainState chain, MemberRights rights, PrintWriter terminal) {
        if (chain.rights().isPresent()) {
            return;
        }
        boolean endsJobs = JobsAtRisk.canBeIn(chain);
        boolean hasOthers = chain.members().size() > 1;
        if (!endsJobs && !hasOthers) {
            return;
        }
        boolean limits = !rights.equals(MemberRights.ALL);
        long open = endsJobs && !confirmation.isAnswered() ? countOpenJobs(owner, chain.room()) : 0;
        terminal.println((limits ? "This is" : "This counts as") + " the first limit in " + chain.subject()
                + ". Members with unibus 0.3.0 or earlier must then upgrade to use the room."
                + (endsJobs ? " Jobs in its history stop for good." : "")
                + (open > 0 ? " Open jobs that would be lost: " + open + "." : ""));
        terminal.flush();
        if (open > 0 || (hasOthers && limits)) {
            confirmation.require(terminal, "Go on?");
        } else if (hasOthers) {
            confirmation.askAtTerminal(terminal, "Go on?");
        }
    }

    /** Returns whether {@code --yes} was given. */
    boolean hasConsent() {
        return confirmation.isAnswered();
    }

    /** Uses no state directory, from which the client would admit joiners before the limit. */
    private static long countOpenJobs(Peer owner, RoomId room) {
        try (UnibusClient bus = owner.bus().stateless().onlyNamedRooms().connect()) {
            return JobsAtRisk.countOpen(bus.room(room).jobs());
        }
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
