package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.InstanceInfo;
import io.unibus.mcp.ExposedServer;
import io.unibus.mcp.RootsPolicy;
import io.unibus.protocol.chain.MemberName;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Runs a process of an MCP server for each call. The process ends with the call, and the call with the process. */
public final class StdioExposure implements ExposedServer {
    private final ServerProcess.Starter starter;
    private final int places;
    private final RootsPolicy roots;
    private final Consumer<String> log;
    private final Set<IncomingCall> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /**
     * @param places the number of calls that the offer admits at once
     * @param log takes lines for the operator, which may have any characters
     */
    public StdioExposure(ServerProcess.Starter starter, int places, RootsPolicy roots, Consumer<String> log) {
        this.starter = starter;
        this.places = places;
        this.roots = roots;
        this.log = log;
    }

    @Override
    public void handle(IncomingCall call) throws InterruptedException {
        calls.add(call);
        try {
            if (isClosed) {
                call.cancel();
            } else {
                serve(call);
            }
        } finally {
            calls.remove(call);
        }
    }

    private void serve(IncomingCall call) throws InterruptedException {
        String client = nameOf(call.caller());
        String outcome = "the client has gone";
        try (ServerProcess server = start(call.caller())) {
            String prefix = "process " + server.process().pid() + " for " + client + ": ";
            log.accept(prefix + "started");
            try {
                outcome = new ServerSession(call, server.process(), roots, line -> log.accept(prefix + line))
                        .relay(() -> calls.size() >= places);
            } finally {
                log.accept(prefix + outcome);
            }
        }
        throw new CallException("server-ended", outcome);
    }

    private ServerProcess start(InstanceInfo client) {
        try {
            return starter.startFor(client);
        } catch (IOException e) {
            log.accept("cannot start the server for " + nameOf(client) + ": " + e.getMessage());
            throw new CallException(
                    CallException.FAILED, "the MCP server cannot be started: see the log of `unibus mcp expose`");
        }
    }

    private static String nameOf(InstanceInfo client) {
        return client.name().map(MemberName::value).orElse(client.endpoint().nkey());
    }

    @Override
    public void close() {
        isClosed = true;
        calls.forEach(IncomingCall::cancel);
    }
}
