package io.unibus.client.call;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.util.List;
import java.util.Optional;

/**
 * One run of a client in a room. Several may have the same endpoint, and a client begins a new one each day.
 *
 * @param id 32 hexadecimal digits
 * @param endpoint the member that has signed its announcement
 * @param name the name that the member's inviter chose and signed
 * @param isMine whether it is this client
 */
public record InstanceInfo(
        String id, Endpoint endpoint, Optional<MemberName> name, List<ServiceInfo> services, boolean isMine) {
    public InstanceInfo {
        services = List.copyOf(services);
    }
}
