package io.unibus.node.http.transport;

import io.undertow.conduits.ChunkedStreamSourceConduit;
import io.undertow.conduits.ReadDataStreamSourceConduit;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Passes on the bytes of a connection while they are a well-formed {@link ChunkedForm}. Undertow accepts malformed
 * sizes: it reads {@code 5g} as 5, and {@code 0x5} as 0. Used on the connection's I/O thread.
 */
final class StrictChunkedConduit extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final ChunkedForm form;

    private StrictChunkedConduit(StreamSourceConduit next, ChunkedForm form) {
        super(next);
        this.form = form;
    }

    /**
     * Installs the check between the connection and Undertow's reader of the body. Nothing of the body may have been
     * read.
     *
     * @return false when the bytes that have arrived already are malformed
     */
    static boolean install(HttpServerExchange exchange) {
        HttpServerConnection connection = (HttpServerConnection) exchange.getConnection();
        ChunkedForm form = new ChunkedForm();
        @Nullable PooledByteBuffer arrived = connection.getExtraBytes();
        if (arrived != null && !form.accepts(arrived.getBuffer().duplicate())) {
            return false;
        }
        ConduitStreamSourceChannel channel = connection.getChannel().getSourceChannel();
        channel.setConduit(new ChunkedStreamSourceConduit(
                new ReadDataStreamSourceConduit(
                        new StrictChunkedConduit(connection.getOriginalSourceConduit(), form), connection),
                exchange,
                body -> end(exchange, body)));
        return true;
    }

    private static void end(HttpServerExchange exchange, ChunkedStreamSourceConduit body) {
        if (!body.isFinished()) {
            exchange.setPersistent(false);
        }
        Connectors.terminateRequest(exchange);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int begin = target.position();
        int count = super.read(target);
        if (count > 0 && !form.accepts(target.duplicate().flip().position(begin))) {
            throw new IOException("the chunked body is malformed");
        }
        return count;
    }
}
