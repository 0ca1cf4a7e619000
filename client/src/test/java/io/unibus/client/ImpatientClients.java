package io.unibus.client;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Makes clients with both their own time limits and their own trust, which no public factory combines. */
public final class ImpatientClients {
    private ImpatientClients() {}

    public static ControlPlaneClient of(
            URI node, Identity caller, Optional<SSLContext> trust, Duration connectLimit, Duration requestLimit) {
        return ControlPlaneClient.of(node, caller, trust, connectLimit, requestLimit);
    }
}
