package io.unibus.gateway.port;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.RightsTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that may get the calls for a port or an MCP server. Any member may offer any name, so calls go only to those that the user
 * has named, or else to the one that offered the name when this identity first used it, or to several that the owners have chosen. Once
 * the owners have taken the right to serve it from all of those, calls go to whoever has that right. Thread-safe.
 */
public final class TrustedMembers {
    /** A member that changes its node is back within this time, since the pauses between its attempts last up to 3 s. */
    public static final Duration RECONNECT_TIME = Duration.ofSeconds(5);

    /** The code of the error for a name that several members claim. */
    public static final String AMBIGUOUS = "server-ambiguous";

    private final boolean areNamedByUser;
    private final FirstWorkers memory;
    private final Supplier<RightsTable> rights;
    private final List<String> services;
    private volatile List<Endpoint> members;

    /**
     * @param named the members that the user has named; empty to trust on first use
     * @param services the forms of the name
     */
    public TrustedMembers(
            List<Endpoint> named, FirstWorkers memory, Supplier<RightsTable> rights, List<String> services) {
        this.rights = rights;
        this.services = services;
        this.areNamedByUser = !named.isEmpty();
        this.memory = memory;
        this.members = List.copyOf(named);
    }

    /**
     * Chooses the members unless they are known. Returns false if the name is new and nobody offers it.
     *
     * @throws CallException {@code server-ambiguous} if several members have offered a name that any member may offer
     */
    public boolean choose(Supplier<List<InstanceInfo>> offering) {
        if (members.isEmpty()) {
            List<Endpoint> known = memory.read();
            List<Endpoint> first = known.isEmpty()
                    ? offering.get().stream()
                            .map(InstanceInfo::endpoint)
                            .distinct()
                            .toList()
                    : known;
            if (first.isEmpty()) {
                return false;
            }
            refuseRivals(first);
            if (known.isEmpty()) {
                memory.write(first);
            }
            members = first;
        }
        return true;
    }

    private void refuseRivals(List<Endpoint> first) {
        if (first.size() > 1 && services.stream().anyMatch(rights.get().byDefault()::mayServe)) {
            throw new CallException(
                    AMBIGUOUS,
                    "several members have offered this name, and each could get what you send: "
                            + first.stream().map(Endpoint::nkey).collect(Collectors.joining(" and "))
                            + ". Name those that you trust with --from; `unibus room members` shows who they are");
        }
    }

    private boolean areReplaced() {
        RightsTable table = rights.get();
        return !areNamedByUser
                && Stream.concat(Stream.of(table.byDefault()), members.stream().map(table::of))
                        .noneMatch(given -> services.stream().anyMatch(given::mayServe));
    }

    public boolean includes(InstanceInfo instance) {
        return areReplaced() || members.contains(instance.endpoint());
    }

    /** Returns a request that only these members can get. */
    public CallRequest request(String service) {
        if (members.isEmpty()) {
            throw new IllegalStateException("no member is trusted with " + service + " yet: choose them first");
        }
        CallRequest request = CallRequest.to(service);
        return areReplaced() ? request : request.from(members.toArray(Endpoint[]::new));
    }

    /** Returns the warning that other members offer a server; empty if none does. */
    public Optional<String> warnOfStrangers(String server, List<InstanceInfo> offering) {
        String strangers = offering.stream()
                .filter(instance -> !includes(instance))
                .map(PortService::memberOf)
                .distinct()
                .collect(Collectors.joining(" and "));
        if (strangers.isEmpty() || members.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(server + " is offered by " + strangers + ", not by "
                + members.stream().map(Endpoint::nkey).collect(Collectors.joining(" or "))
                + (areNamedByUser ? ", whom --from names" : ", who offered it first")
                + ". Its operator sees all that you send: only if you trust that member, name it with --from");
    }
}
