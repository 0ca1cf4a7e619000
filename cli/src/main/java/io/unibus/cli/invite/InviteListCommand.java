package io.unibus.cli.invite;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.invitation.InvitationId;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus invite list}: shows invitations, without their secrets. */
@Command(
        name = "list",
        description =
                "List your invitations. For an admin, or on the host of a node, the list has everybody's invitations."
                        + " An invitation stays listed for 7 days after it expires.",
        footer = {"", "Example:", "  unibus invite list"})
final class InviteListCommand extends InviterCommand {
    private static final int SHORT_ID = 12;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final TableWidth width = new TableWidth();

    @Override
    public void run() {
        requireOwnOptions();
        List<InvitationInfo> all = isHost()
                ? host().list()
                : withRooms(
                        options.resolve(), rooms -> rooms.invitationStrings().list());
        json.print(out(), all, InviteListCommand::writeFields, () -> {
            TextTable table = new TextTable("ID", "NAME", "ROLE", "ROOM", "JOINED", "STATE", "EXPIRES");
            all.forEach(info -> table.row(
                    shortId(info.id()),
                    info.name().orElse("-"),
                    info.terms().isForGuests() ? "guest" : info.terms().role(),
                    info.terms().room().map(width::id).orElse("-"),
                    info.joined().size() + "/" + info.terms().uses(),
                    stateOf(info),
                    info.terms().expiresAt()));
            width.print(table, out());
        });
    }

    static String shortId(InvitationId id) {
        return id.value().substring(0, SHORT_ID);
    }

    private static String stateOf(InvitationInfo info) {
        return info.state().name().toLowerCase(Locale.ROOT);
    }

    private static void writeFields(InvitationInfo info, JsonWriter json) {
        info.terms().writeFields(json);
        info.name().ifPresent(name -> json.field("name", name));
        json.field("state", stateOf(info));
        json.strings("joined", info.joined().stream().map(Endpoint::nkey).toList());
    }
}
