package io.unibus.cli.call;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.chain.MemberName;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus who}: lists the instances that are present in a room, with their services. */
@Command(
        name = "who",
        description = {
            "List who is present in an encrypted room, and the services that they offer.",
            "",
            "A program is present if it offers a service or has asked who is present. Names are signed by an"
                    + " owner. Descriptions are not verified."
        },
        footer = {"", "Examples:", "  unibus who --identity alice.seed team.chat", "  unibus who team.chat --json"})
public final class WhoCommand extends BusRoomCommand {
    private static final int SHORT_ID = 8;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        inRoom(identity, notices(), (bus, room) -> {
            List<InstanceInfo> others = room.present().stream()
                    .filter(instance -> !instance.isMine())
                    .sorted(Comparator.comparing(WhoCommand::member).thenComparing(InstanceInfo::id))
                    .toList();
            json.print(out(), others, WhoCommand::write, () -> print(others));
        });
    }

    private static String member(InstanceInfo instance) {
        return instance.name().map(MemberName::value).orElse(instance.endpoint().nkey());
    }

    private void print(List<InstanceInfo> instances) {
        TextTable table = new TextTable("MEMBER", "INSTANCE", "SERVICE", "TAKES", "DESCRIPTION");
        for (InstanceInfo instance : instances) {
            String id = instance.id().substring(0, SHORT_ID);
            if (instance.services().isEmpty()) {
                table.row(member(instance), id, "-", "-", "");
            }
            for (ServiceInfo service : instance.services()) {
                String takes = service.capacity()
                        + (service.takesJobs() ? " job" : " call")
                        + (service.capacity() == 1 ? "" : "s");
                table.row(member(instance), id, service.name(), takes, service.description());
            }
        }
        table.print(out());
    }

    private static void write(InstanceInfo instance, JsonWriter json) {
        json.field("instance", instance.id());
        json.field("endpoint", instance.endpoint().nkey());
        instance.name().ifPresent(name -> json.field("name", name.value()));
        json.array("services", instance.services(), (service, fields) -> {
            fields.field("name", service.name());
            fields.field("description", service.description());
            fields.field("capacity", service.capacity());
            fields.field("jobs", service.takesJobs());
        });
    }
}
