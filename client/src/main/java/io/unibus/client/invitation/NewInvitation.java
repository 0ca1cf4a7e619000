package io.unibus.client.invitation;

/**
 * An invitation that was just made.
 *
 * @param string stored nowhere, so it cannot be shown again
 */
public record NewInvitation(InvitationString string, InvitationInfo info) {}
