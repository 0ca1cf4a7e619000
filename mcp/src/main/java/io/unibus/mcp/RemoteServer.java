package io.unibus.mcp;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.gateway.port.ExposeAdvice;
import io.unibus.gateway.port.FirstWorkers;
import io.unibus.gateway.port.TrustedMembers;
import io.unibus.protocol.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An MCP server in a room, as its client finds it among the {@link TrustedMembers}. Thread-safe. */
public final class RemoteServer {
    private static final ExposeAdvice ADVICE = new ExposeAdvice("unibus mcp expose", "client");
    private static final Duration POLL = Duration.ofMillis(250);

    private final BusRoom room;
    private final McpService service;
    private final TrustedMembers members;

    /** @param from the members that may get calls; empty for those that are remembered in the state directory */
    public RemoteServer(BusRoom room, McpService service, List<Endpoint> from, Path stateDirectory) {
        this.room = room;
        this.service = service;
        this.members = new TrustedMembers(
                from,
                FirstWorkers.of(stateDirectory.resolve("mcp"), room.id(), service.name()),
                room::rights,
                List.of(service.service()));
    }

    public BusRoom room() {
        return room;
    }

    /**
     * Returns a request that only the trusted members can get. The first use of a name takes a second, in which the room answers.
     *
     * @throws CallException {@code no-worker}, already explained, when the name is new and nobody offers it; {@code server-ambiguous}
     */
    public CallRequest request() {
        if (!members.choose(() -> offering(service))) {
            throw new CallException(CallException.NO_WORKER, whyNoWorker());
        }
        return members.request(service.service());
    }

    /**
     * Returns whether no trusted member offers a service any more, which takes a few seconds to confirm. A worker that is only
     * silent stays {@linkplain BusRoom#present present} for at least 30 s.
     */
    public boolean isWithdrawn(String serviceName) throws InterruptedException {
        long start = System.nanoTime();
        try {
            while (room.present().stream()
                    .filter(members::includes)
                    .flatMap(instance -> instance.services().stream())
                    .noneMatch(offered -> offered.name().equals(serviceName))) {
                if (System.nanoTime() - start > TrustedMembers.RECONNECT_TIME.toNanos()) {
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
        return ADVICE.explain(failure, described(), this::whyNoWorker);
    }

    private String whyNoWorker() {
        try {
            return members.warnOfStrangers(described(), offering(service)).orElseGet(this::whyNotOffered);
        } catch (UnreachableException e) {
            return described() + " cannot be reached (" + e.getMessage() + "): check the network and `unibus status`";
        }
    }

    private String whyNotOffered() {
        if (!offering(service.inOtherForm()).isEmpty()) {
            return described()
                    + (service.form() == McpService.Form.STDIO
                            ? " is exposed over HTTP, and this end speaks stdio: add --http to"
                            : " is exposed over stdio, and this end speaks HTTP: leave out --http of")
                    + " `unibus mcp connect`, since both ends use the same form";
        }
        return described() + " is not running: " + ADVICE.toStart();
    }

    private List<InstanceInfo> offering(McpService wanted) {
        return room.present().stream().filter(wanted::isOfferedBy).toList();
    }

    private String described() {
        return "the MCP server " + service.name() + " in " + room.subject().value();
    }
}
