package io.unibus.cli.invite;

import io.unibus.cli.options.NodeChoice;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.protocol.invitation.InvitationId;
import java.io.PrintWriter;
import java.util.List;

/** The invitations in the store of a node on this host. Those that the host makes lead to no room. */
public interface LocalInvitations {
    /** The topmost command, in the program that contains the server. */
    interface Provider {
        /** Returns the invitations of the chosen node. Warnings go to {@code err}. */
        LocalInvitations localInvitations(NodeChoice choice, PrintWriter err);
    }

    /** Makes an invitation. The node must run, since only then are its URLs and its certificate known. */
    NewInvitation create(InvitationRequest request);

    /** Returns all invitations, in the order of their expiry. */
    List<InvitationInfo> list();

    InvitationInfo revoke(InvitationId id);
}
