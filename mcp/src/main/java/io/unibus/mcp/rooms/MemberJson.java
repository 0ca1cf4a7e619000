package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.util.Optional;

/** Names a member in a result. */
final class MemberJson {
    private MemberJson() {}

    static JsonMap of(Endpoint endpoint, Optional<MemberName> name) {
        return Json.object().withOptional("name", name.map(MemberName::value)).with("endpoint", endpoint.nkey());
    }
}
