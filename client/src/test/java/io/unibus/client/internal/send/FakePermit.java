package io.unibus.client.internal.send;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.RecordingLink;
import java.util.Optional;

/** Lets a lane send on the link that the test has granted, while that is open. */
final class FakePermit implements SendPermit {
    RecordingLink granted = RecordingLink.withoutSession();

    @Override
    public Optional<BusLink> link() {
        return granted.isOpen() ? Optional.of(granted) : Optional.empty();
    }

    @Override
    public void confirmChain() {}
}
