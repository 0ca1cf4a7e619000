package io.unibus.client.internal.invitation;

import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.token.InviterAddress;
import io.unibus.protocol.Endpoint;
import java.time.InstantSource;

/** Everything of a client that invitations use. */
public record InvitationParts(
        Endpoint self,
        InviterAddress address,
        InvitationRoutes routes,
        ControlPlane control,
        RoomChains chains,
        RoomEntrance entrance,
        ClientState state,
        InstantSource clock) {}
