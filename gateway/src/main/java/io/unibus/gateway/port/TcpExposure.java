package io.unibus.gateway.port;

import io.unibus.client.CallException;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.IncomingCall;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** Answers each call with a connection to one server. An empty first part says that the server has accepted. The creator closes it. */
public final class TcpExposure implements CallHandler, AutoCloseable {
    private final TcpTarget target;
    private final Consumer<String> log;
    private final TcpConnections connections = new TcpConnections();

    public TcpExposure(TcpTarget target, Consumer<String> log) {
        this.target = target;
        this.log = log;
    }

    @Override
    public void handle(IncomingCall call) throws InterruptedException {
        String caller = PortService.memberOf(call.caller());
        try (TcpConnection connection = connect(caller)) {
            log.accept(caller + " connected");
            call.send(MessageType.BYTES, new byte[0]);
            connection.relay(call, call::finish, Optional.empty());
        } catch (IOException e) {
            throw new CallException(
                    "connection-reset", "the server has reset the connection, or `unibus port expose` has stopped");
        }
    }

    private TcpConnection connect(String caller) {
        try {
            return connections.adopt(target.connect());
        } catch (IOException e) {
            log.accept("cannot connect " + caller + " to " + target + ": " + e.getMessage());
            throw new CallException(
                    "target-unreachable",
                    "the server behind `unibus port expose` accepts no connection: start it, or see that command's log");
        }
    }

    /** Resets the open connections. */
    @Override
    public void close() {
        connections.close();
    }
}
