package io.unibus.cli.invite;

import io.unibus.cli.options.Peer;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.state.FileFolder;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.invitation.InvitationString;
import io.unibus.client.invitation.InvitationStrings;
import io.unibus.protocol.invitation.InvitationId;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus invite revoke}: ends an invitation. */
@Command(
        name = "revoke",
        description = "Revoke an invitation permanently. Members who have already joined with it stay.",
        footer = {"", "Example:", "  unibus invite revoke 3f9a1c07b2de"})
final class InviteRevokeCommand extends InviterCommand {
    @Parameters(paramLabel = "ID", description = "The id that `unibus invite list` shows, or the invitation itself.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String reference;

    @Override
    public void run() {
        requireOwnOptions();
        InvitationInfo revoked;
        if (isHost()) {
            LocalInvitations local = host();
            revoked = local.revoke(find(() -> idsOf(local.list())));
        } else {
            Peer peer = options.resolve();
            revoked = withRooms(peer, rooms -> {
                InvitationStrings strings = rooms.invitationStrings();
                return strings.revoke(find(() -> {
                    List<InvitationId> own = recordedIn(peer.state().get()); // first, since no node may prevent this
                    return own.stream().anyMatch(this::isMeant) ? own : idsOf(strings.list());
                }));
            });
        }
        out().println("revoked " + InviteListCommand.shortId(revoked.id()));
        revoked.joined().forEach(joiner -> tell(joiner + " has joined by it, and stays"));
    }

    private static List<InvitationId> idsOf(List<InvitationInfo> all) {
        return all.stream().map(InvitationInfo::id).toList();
    }

    private static List<InvitationId> recordedIn(Path state) {
        return FileFolder.namesIn(state.resolve(FileFolder.ISSUED)).stream()
                .filter(name -> name.matches("[0-9a-f]{64}"))
                .map(InvitationId::new)
                .toList();
    }

    private boolean isMeant(InvitationId id) {
        return id.value().startsWith(reference);
    }

    private InvitationId find(Supplier<List<InvitationId>> candidates) {
        if (reference.toLowerCase(Locale.ROOT).contains("unibus")) {
            return InvitationString.parse(reference).id();
        }
        if (!reference.matches("[0-9a-f]{4,64}")) {
            throw new ParameterException(
                    spec.commandLine(), "ID: give at least 4 characters of an id that `unibus invite list` shows");
        }
        List<InvitationId> found =
                candidates.get().stream().filter(this::isMeant).toList();
        if (found.size() != 1) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    found.isEmpty()
                            ? "there is no invitation " + reference + ": `unibus invite list` shows them"
                            : found.size() + " invitations begin with " + reference + ": give more of the id");
        }
        return found.get(0);
    }
}
