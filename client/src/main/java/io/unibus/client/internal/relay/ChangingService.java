package io.unibus.client.internal.relay;

import io.unibus.client.call.ServiceOffer;

/** A service whose calls would be refused between its closing and its next offer. */
public interface ChangingService {
    /** Allows the callers of another offer of the same name, in place of its own. */
    void allowAs(ServiceOffer other);
}
