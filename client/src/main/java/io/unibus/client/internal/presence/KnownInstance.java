package io.unibus.client.internal.presence;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.message.Announcement;
import java.util.List;

/** An instance whose signed announcement was verified, or one of this client. Guarded by the {@link CallLock}. */
public final class KnownInstance {
    private final InstanceAddress address;
    InstanceInfo info;

    /** The services that it has announced, including those that it may not offer. */
    List<Announcement.Service> announced = List.of();

    /** The epoch and number of the frame with its latest announcement. */
    long epoch;

    long number;
    long announcedAt;
    long goneAt;
    private boolean isSuspected;

    KnownInstance(InstanceAddress address, InstanceInfo info) {
        this.address = address;
        this.info = info;
    }

    public InstanceAddress address() {
        return address;
    }

    public InstanceInfo info() {
        return info;
    }

    /** Notes whether it seems to be unreachable. If so, it gets no call until it is heard again. */
    public void suspect(boolean isUnreachable) {
        isSuspected = isUnreachable;
    }

    /** Returns whether it should get a call to a service. */
    public boolean takesCallsTo(String service) {
        for (ServiceInfo offered : info.services()) {
            if (!offered.takesJobs() && offered.name().equals(service)) {
                return !isSuspected;
            }
        }
        return !isSuspected && offersHidden(service);
    }

    /** Returns whether it has announced a service that its {@link #info} leaves out. */
    public boolean offersHidden(String service) {
        return ServiceRights.isHidden(service)
                && announced.stream()
                        .anyMatch(one -> !one.takesJobs() && one.name().equals(service));
    }
}
