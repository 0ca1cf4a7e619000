package io.unibus.cli.options;

import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.protocol.invitation.InvitationId;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** What the commands of a peer can do with a node on their own host. The program that contains the server implements it. */
public interface LocalNode {
    /** The topmost command, through which all others get the implementation. */
    interface Provider {
        LocalNode localNode();
    }

    /**
     * A node that is ready.
     *
     * @param address its address, with the trust in exactly its certificates
     * @param store the kind of its store
     */
    record Running(NodeAddress address, String store) {}

    /** The invitations in the node's store. Those that the host makes lead to no room. */
    interface Invitations {
        /** Makes an invitation. The node must run, since only then are its URLs and its certificate known. */
        NewInvitation create(InvitationRequest request);

        /** Returns all invitations, in the order of their expiry. */
        List<InvitationInfo> list();

        InvitationInfo revoke(InvitationId id);
    }

    /** Returns the implementation for a command. */
    static LocalNode of(CommandSpec command) {
        return ((Provider) command.root().userObject()).localNode();
    }

    /** Returns the node that is ready in a data directory; empty if there is none, or if this user may not look there. */
    Optional<Running> findRunning(Path dataDir);

    /** Returns the pid of the process that has locked a data directory, such as a node that is starting. */
    Optional<Long> findHolder(Path dataDir);

    /** Returns the invitations of the chosen node. Warnings go to {@code err}. */
    Invitations invitations(NodeChoice choice, PrintWriter err);
}
