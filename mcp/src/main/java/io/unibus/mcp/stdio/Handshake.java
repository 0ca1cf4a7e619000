package io.unibus.mcp.stdio;

import io.unibus.mcp.Envelope;
import java.util.Optional;

/** The client's handshake, kept for the next server. A client of the revision 2026-07-28 has none. Thread-safe. */
final class Handshake {
    private Optional<RpcLine> proposed = Optional.empty();
    private volatile Optional<RpcLine> accepted = Optional.empty();
    private volatile Optional<RpcLine> confirmation = Optional.empty();

    /** Keeps a message of the client if it belongs to the handshake. */
    synchronized void fromClient(RpcLine line) {
        Envelope envelope = line.envelope();
        if (envelope.isInitialize()) {
            proposed = Optional.of(line);
            accepted = Optional.empty();
            confirmation = Optional.empty();
        } else if (envelope.method().equals("notifications/initialized")) {
            confirmation = Optional.of(line);
        } else if (envelope.isRequest() && hasProposedId(envelope)) { // the bridge has failed it, so its id is free
            proposed = Optional.empty();
        }
    }

    /** Notes a response of the server, before the client can see it. */
    synchronized void fromServer(Envelope response) {
        if (hasProposedId(response)) {
            accepted = response.kind() == Envelope.Kind.RESULT ? proposed : Optional.empty();
            proposed = Optional.empty();
        }
    }

    private boolean hasProposedId(Envelope message) {
        return proposed.isPresent() && proposed.get().envelope().id().equals(message.id());
    }

    /** Takes a new server as far as the client has come. */
    void repeatIn(ClientSession session) throws InterruptedException {
        Optional<RpcLine> request = accepted;
        if (request.isPresent()) {
            session.repeat(request.get());
            confirmation.ifPresent(line -> session.write(line.bytes()));
        }
    }
}
