package io.unibus.mcp;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.gateway.port.FirstWorkers;
import io.unibus.protocol.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An MCP server in a room, as its client finds it. Any member may offer any name, so calls go only to the members that the user has
 * named, or else to those that offered the name when this identity first used it. Thread-safe.
 */
public final class RemoteServer {
    /** A worker may reconnect this much later than this client, since the pauses between its attempts last up to 3 s. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(4);

    private static final Duration POLL = Duration.ofMillis(250);

    private final BusRoom room;
    private final McpService service;
    private final boolean isNamedByUser;
    private final FirstWorkers memory;
    private volatile List<Endpoint> workers;

    /** @param from the members that may get calls; empty for those that are remembered in the state directory */
    public RemoteServer(BusRoom room, McpService service, List<Endpoint> from, Path stateDirectory) {
        this.room = room;
        this.service = service;
        this.isNamedByUser = !from.isEmpty();
        this.memory = FirstWorkers.of(stateDirectory.resolve("mcp"), room.id(), service.name());
        this.workers = List.copyOf(from);
    }

    public BusRoom room() {
        return room;
    }

    /**
     * Returns a request that only the trusted members can get. The first use of a name takes a second, in which the room answers.
     *
     * @throws CallException {@code no-worker}, already explained, when the name is new and nobody offers it
     */
    public CallRequest request() {
        if (workers.isEmpty()) {
            workers = firstWorkers();
        }
        return CallRequest.to(service.service()).from(workers.toArray(Endpoint[]::new));
    }

    private List<Endpoint> firstWorkers() {
        List<Endpoint> known = memory.read();
        if (!known.isEmpty()) {
            return known;
        }
        List<Endpoint> offering = offering(service);
        if (offering.isEmpty()) {
            throw new CallException(CallException.NO_WORKER, whyNoWorker());
        }
        memory.write(offering);
        return offering;
    }

    /**
     * Returns whether no trusted member offers a service any more, which takes a few seconds to confirm. A worker that is only
     * silent stays {@linkplain BusRoom#present present} for at least 30 s.
     */
    public boolean isWithdrawn(String serviceName) throws InterruptedException {
        long start = System.nanoTime();
        try {
            while (room.present().stream()
                    .filter(instance -> workers.contains(instance.endpoint()))
                    .flatMap(instance -> instance.services().stream())
                    .noneMatch(offered -> offered.name().equals(serviceName))) {
                if (System.nanoTime() - start > RECONNECT_TIME.toNanos()) {
                    return true;
                }
                Thread.sleep(POLL.toMillis());
            }
            return false;
        } catch (UnreachableException e) {
            return false;
        }
    }

    /** Returns the failure of a call with what a user can do about it. May take a second. */
    public CallException explain(CallException failure) {
        return switch (failure.code()) {
            case CallException.NO_WORKER, CallException.UNKNOWN_SERVICE ->
                new CallException(CallException.NO_WORKER, whyNoWorker());
            case CallException.BUSY ->
                new CallException(
                        failure.code(),
                        described()
                                + " has as many clients as it takes: close one, or raise --concurrency of `unibus mcp expose`");
            case CallException.NOT_ALLOWED ->
                new CallException(
                        failure.code(), failure.getMessage() + ": ask for a place in --allow of `unibus mcp expose`");
            default -> failure;
        };
    }

    private String whyNoWorker() {
        try {
            return whyNotOffered();
        } catch (UnreachableException e) {
            return described() + " cannot be reached, since no node answers: check the network and `unibus status`";
        }
    }

    private String whyNotOffered() {
        List<Endpoint> strangers = offering(service).stream()
                .filter(member -> !workers.isEmpty() && !workers.contains(member))
                .toList();
        if (!strangers.isEmpty()) {
            return described() + " is offered by " + listed(strangers) + ", not by " + listed(workers)
                    + (isNamedByUser ? ", whom --from names" : ", who offered it first")
                    + ". Its operator sees all that you send: only if you trust that member, name it with --from";
        }
        if (!offering(service.inOtherForm()).isEmpty()) {
            return described()
                    + (service.form() == McpService.Form.STDIO
                            ? " is exposed over HTTP, and this end speaks stdio: add --http to"
                            : " is exposed over stdio, and this end speaks HTTP: leave out --http of")
                    + " `unibus mcp connect`, since both ends use the same form";
        }
        return described()
                + " is not running: start `unibus mcp expose` on its machine; `unibus who` shows what is offered";
    }

    private List<Endpoint> offering(McpService wanted) {
        return room.present().stream()
                .filter(wanted::isOfferedBy)
                .map(InstanceInfo::endpoint)
                .distinct()
                .toList();
    }

    private String described() {
        return "the MCP server " + service.name() + " in " + room.subject().value();
    }

    private static String listed(List<Endpoint> members) {
        return members.stream().map(Endpoint::nkey).collect(Collectors.joining(" and "));
    }
}
