package io.unibus.client.call;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;

/**
 * A call that this client has refused before any handler or hook saw it.
 *
 * @param service as the caller has named it
 * @param code one of {@link CallException}, such as {@code not-allowed} or {@code busy}
 */
public record RefusedCall(RoomId room, String service, Endpoint caller, String code) {}
