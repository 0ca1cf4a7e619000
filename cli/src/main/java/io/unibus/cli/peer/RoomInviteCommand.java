package io.unibus.cli.peer;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Profile;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberName;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus room invite}: adds a member by its key. */
@Command(
        name = "invite",
        description = "Add an endpoint to a room. In an encrypted room it also gets the current key, sealed to it.",
        footer = {"", "Example:", "  unibus room invite team.chat U..."})
final class RoomInviteCommand extends OneRoomCommand {
    @Parameters(
            index = "1",
            paramLabel = "ENDPOINT",
            converter = ToInvitee.class,
            description = "Public key, U... For somebody whose key you do not have, see `unibus invite`.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Endpoint endpoint;

    @Option(
            names = "--owner",
            description =
                    "Invite the endpoint as an owner, who may invite, remove and rekey. To make a member an owner, remove it first.")
    private boolean owner;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the new member, at most 32 characters. Other members see it, signed by you.")
    private @Nullable String name;

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        MemberRole role = owner ? MemberRole.OWNER : MemberRole.MEMBER;
        Optional<MemberName> memberName = Optional.ofNullable(name).map(MemberName::of);
        Member invited = withRooms(identity, client, rooms -> rooms.invite(room, endpoint, role, memberName));
        json.print(out(), invited::writeFields, () -> print(List.of(invited)));
        if (isKnownToBeUnlisted(client)) {
            String asAdmin = peer().profile()
                    .map(profile ->
                            profile.source().equals(Profile.SECRET_VARIABLE) ? "" : " --profile " + profile.file())
                    .orElse(" --identity FILE");
            new StderrNotices(spec.commandLine().getErr())
                    .tell(endpoint + " is not on the allowlist, so a node with bus-auth enforce refuses it: add it"
                            + " with `unibus user add " + endpoint + " --handle NAME" + asAdmin + "`");
        }
    }

    /** Returns false also when that cannot be found out: a node shows the allowlist to admins only. */
    private boolean isKnownToBeUnlisted(ControlPlaneClient client) {
        try {
            return client.user(client.caller()).role() == UserRole.ADMIN && !isListed(client);
        } catch (ClientException e) { // the invitation holds, which the exit code must say
            return false;
        }
    }

    private boolean isListed(ControlPlaneClient client) {
        try {
            client.user(endpoint);
            return true;
        } catch (ProblemException e) {
            return !e.hasCode("user-not-found");
        }
    }

    /** Takes an endpoint, and explains why a handle will not do. */
    static final class ToInvitee implements CommandLine.ITypeConverter<Endpoint> {
        /** Matches a handle, but not a key or a seed that is mistyped or cut short. */
        private static final Pattern HANDLE = Pattern.compile("(?!(?i:S?U[A-Z0-9]{16}))[\\p{L}\\p{N}._@+-]{1,64}");

        @Override
        public Endpoint convert(String text) {
            if (HANDLE.matcher(text).matches()) {
                throw new CommandLine.TypeConversionException(text + " is a name, not a key. Only the node could look"
                        + " it up, and an evil node would answer with its own key and read the room. Ask " + text
                        + " for the endpoint (`unibus profile show`), or send the string of `unibus invite ROOM --name "
                        + text + "`");
            }
            return new ArgumentConverters.ToEndpoint().convert(text);
        }
    }
}
