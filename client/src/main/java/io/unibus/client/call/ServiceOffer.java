package io.unibus.client.call;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.MessageLimits;
import java.util.List;
import java.util.Set;

/**
 * The name and options of a service. Immutable: each option returns a new offer.
 *
 * <pre>{@code
 * room.serve(ServiceOffer.named("deploy").concurrency(1).description("Deploys a commit").allow(alice), handler)
 * }</pre>
 */
public final class ServiceOffer {
    private static final int DEFAULT_CONCURRENCY = 16;

    private final String name;
    private final String description;
    private final int concurrency;
    private final Set<Endpoint> allowed;

    private ServiceOffer(String name, String description, int concurrency, Set<Endpoint> allowed) {
        this.name = MessageLimits.requireService(name);
        this.description = MessageLimits.requireDescription(description);
        this.concurrency = MessageLimits.requireCapacity(concurrency);
        this.allowed = allowed;
    }

    /**
     * Returns an offer to all members, for 16 calls at once.
     *
     * @param name 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form, as do the options when their value is out of range
     */
    public static ServiceOffer named(String name) {
        return new ServiceOffer(name, "", DEFAULT_CONCURRENCY, Set.of());
    }

    /** Sets what members see beside the name, at most 256 characters. */
    public ServiceOffer description(String text) {
        return new ServiceOffer(name, text, concurrency, allowed);
    }

    /** Sets the number of handlers that run at once, from 1 to 1,024. A further call goes to another worker, or is {@code busy}. */
    public ServiceOffer concurrency(int handlers) {
        return new ServiceOffer(name, description, handlers, allowed);
    }

    /**
     * Serves only these members.
     *
     * @throws IllegalArgumentException when there is none
     */
    public ServiceOffer allow(Endpoint... callers) {
        if (callers.length == 0) {
            throw new IllegalArgumentException(
                    "name at least one caller, or leave out allow(...) to serve all members");
        }
        return new ServiceOffer(name, description, concurrency, Set.copyOf(List.of(callers)));
    }

    public String name() {
        return name;
    }

    public String description() {
        return description;
    }

    public int concurrency() {
        return concurrency;
    }

    /** Returns whether a member is served. */
    public boolean allows(Endpoint caller) {
        return allowed.isEmpty() || allowed.contains(caller);
    }

    @Override
    public String toString() {
        return "ServiceOffer[" + name + "]";
    }
}
