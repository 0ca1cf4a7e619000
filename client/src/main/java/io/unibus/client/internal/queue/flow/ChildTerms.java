package io.unibus.client.internal.queue.flow;

import io.unibus.client.job.JobRequest;
import java.util.Map;
import java.util.Optional;

/** The terms that a child gets from its parent. */
public final class ChildTerms {
    private ChildTerms() {}

    /**
     * Returns the request of a child with its parent's tenant and tags, except for those that it sets itself.
     *
     * @throws MalformedException if the child would have too many tags
     */
    public static JobRequest inherit(JobRequest child, Optional<String> tenant, Map<String, String> tags) {
        JobRequest request =
                child.tenant().isPresent() ? child : tenant.map(child::tenant).orElse(child);
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            if (!child.tags().containsKey(tag.getKey())) {
                request = request.tag(tag.getKey(), tag.getValue());
            }
        }
        return request;
    }
}
