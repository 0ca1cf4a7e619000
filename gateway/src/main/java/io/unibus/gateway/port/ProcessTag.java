package io.unibus.gateway.port;

import io.unibus.client.BusRoom;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.call.ServiceOffer;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A service with a random name, by which a listener finds its process again when that begins its next instance, as it does daily. */
public final class ProcessTag {
    private static final String PREFIX = "port-process/";

    private ProcessTag() {}

    /** Announces a new tag until the client closes. Call it before the port is offered. */
    public static void announce(BusRoom room) {
        String name = PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        room.serve(
                ServiceOffer.named(name).concurrency(1).description("Identifies this process to listeners"),
                call -> {});
    }

    /** Returns a text that is equal for the instances of one process. */
    static String of(InstanceInfo instance) {
        return instance.endpoint().nkey()
                + instance.services().stream()
                        .map(ServiceInfo::name)
                        .filter(name -> name.startsWith(PREFIX))
                        .findFirst()
                        .orElse(instance.id());
    }
}
