package io.unibus.mcp.rooms;

import io.unibus.client.BusRoom;
import io.unibus.client.RoomRef;
import io.unibus.client.VerifiedChain;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tools {@code rooms} and {@code who}. */
final class DirectoryTools {
    private static final int MAX_DESCRIPTION_SIZE = 600;
    private static final int MAX_SERVICES = 32;

    private final RoomAccess access;

    DirectoryTools(RoomAccess access) {
        this.access = access;
    }

    JsonMap rooms() throws InterruptedException {
        List<RoomRef> rooms = access.list();
        List<String> notices = new ArrayList<>();
        access.missingFrom(rooms)
                .forEach(name ->
                        notices.add("You may use " + name + ", but are not a member: the user needs an invitation."));
        Json listed = fit(rooms.stream().map(DirectoryTools::describe).toList(), "rooms", notices);
        JsonMap result =
                Json.object().with("you", access.client().endpoint().nkey()).with("rooms", listed);
        return ToolResult.of(BoundedList.withNotices(result, notices));
    }

    private static JsonMap describe(RoomRef room) {
        return Json.object()
                .with("room", room.subject().value())
                .with("id", room.roomId().value())
                .with("encrypted", room.policy().encrypted())
                .with("history", room.policy().history().isPresent())
                .with("queue", room.policy().isQueue());
    }

    JsonMap who(ToolArguments arguments) throws InterruptedException {
        BusRoom room = access.room(arguments.text("room")).bus();
        VerifiedChain chain = room.verify()
                .orElseThrow(
                        () -> new ToolException(
                                "room-not-encrypted",
                                "This room has no encryption, so it has no proven members and no services. Only `send` and `read` work there."));
        Map<Endpoint, List<ServiceInfo>> offers = new HashMap<>();
        for (InstanceInfo instance : room.present()) {
            offers.computeIfAbsent(instance.endpoint(), member -> new ArrayList<>())
                    .addAll(instance.services());
        }
        Endpoint self = access.client().endpoint();
        List<JsonMap> members = chain.state().members().values().stream()
                .map(member -> describe(member, self, offers.getOrDefault(member.endpoint(), List.of())))
                .sorted(Comparator.comparing(member -> member.array("services").isEmpty()))
                .toList();
        List<String> notices = new ArrayList<>();
        JsonMap result = Json.object().with("members", fit(members, "members", notices));
        return ToolResult.of(BoundedList.withNotices(result, notices));
    }

    private static JsonMap describe(ChainMember member, Endpoint self, List<ServiceInfo> offers) {
        List<JsonMap> services = offers.stream()
                .map(DirectoryTools::describe)
                .distinct()
                .limit(MAX_SERVICES)
                .toList();
        return MemberJson.of(member.endpoint(), member.name())
                .with("owner", member.isOwner())
                .with("you", member.endpoint().equals(self))
                .with("services", Json.array(services));
    }

    private static JsonMap describe(ServiceInfo service) {
        JsonMap json =
                Json.object().with("service", service.name()).with("takes", service.takesJobs() ? "jobs" : "calls");
        return service.description().isEmpty()
                ? json
                : json.with(UntrustedText.FIELD, UntrustedText.of(service.description(), MAX_DESCRIPTION_SIZE));
    }

    /** Returns the entries that fit into a result, and adds a notice of the others. */
    private static Json fit(List<JsonMap> entries, String kind, List<String> notices) {
        BoundedList list = new BoundedList();
        entries.forEach(list::add);
        if (list.count() < entries.size()) {
            notices.add((entries.size() - list.count()) + " further " + kind + " are left out.");
        }
        return list.toJson();
    }
}
