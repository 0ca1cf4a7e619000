package io.unibus.client.internal.relay;

import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandler;
import java.util.List;

/** A service for jobs whose slots belong to several workers. Each job that it takes is a {@link SlotShare.Holder}. */
public interface SharingService {
    /** A queue that has such services. */
    interface Provider {
        /** Offers a service that takes no job until it has got its shares. */
        ServiceHandle workInShares(ServiceOffer offer, JobHandler handler);
    }

    /** Replaces the shares. Never blocks. */
    void setShares(List<SlotShare> shares);
}
