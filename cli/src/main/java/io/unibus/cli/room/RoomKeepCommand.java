package io.unibus.cli.room;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus room keep}: stays online as an owner, whose client rekeys by itself. */
@Command(
        name = "keep",
        description = {
            "Stay online until Ctrl-C, and rekey each room that you own when a member leaves or is revoked.",
            "",
            "An owner can read its rooms, so do not run this on the host of a node."
        },
        footer = {"", "Example:", "  unibus room keep --profile spare --from U..."})
final class RoomKeepCommand extends PeerCommand {
    @Option(
            names = "--from",
            paramLabel = "ENDPOINT",
            converter = ArgumentConverters.ToEndpoint.class,
            description = "Also keep the rooms to which this owner adds you. Can be repeated."
                    + " Default: only rooms that you have created or joined.")
    private List<Endpoint> inviters = List.of();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        notices.handleInvitations(invitation -> invitation
                .author()
                .filter(author -> !inviters.contains(author))
                .filter(author -> invitation.members().stream()
                        .anyMatch(
                                member -> member.isOwner() && member.endpoint().equals(identity.endpoint())))
                .ifPresent(author ->
                        notices.tell("not keeping " + invitation.subject() + ": that needs --from " + author)));
        try (UnibusClient bus = peer().bus().listener(notices).connect()) {
            List.of("TERM", "INT").forEach(signal -> ProcessSignals.handle(signal, bus::stop));
            notices.tell("online as " + bus.endpoint() + "; Ctrl-C ends it");
            bus.onRoomJoined(room -> {
                if (room.policy().encrypted() && room.role() == MemberRole.OWNER) {
                    notices.tell("keeping " + room.subject());
                }
            });
            bus.acceptInvitationsFrom(inviters.toArray(Endpoint[]::new));
            bus.run();
        }
    }
}
