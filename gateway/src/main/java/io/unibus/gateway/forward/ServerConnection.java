package io.unibus.gateway.forward;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** A connection on which one thread may write while another reads. An interrupt of either closes it. */
final class ServerConnection implements AutoCloseable {
    private final Socket tcp;
    private final Socket socket;
    private final InputStream input;
    private final OutputStream output;
    private final BooleanSupplier hasWriteFailed;

    private ServerConnection(
            Socket tcp, Socket socket, InputStream input, OutputStream output, BooleanSupplier hasWriteFailed) {
        this.tcp = tcp;
        this.socket = socket;
        this.input = input;
        this.output = output;
        this.hasWriteFailed = hasWriteFailed;
    }

    static ServerConnection open(InetSocketAddress address, Duration limit) throws IOException {
        Socket tcp = SocketChannel.open().socket(); // only the socket of a channel notices an interrupt
        try {
            tcp.setTcpNoDelay(true);
            tcp.setKeepAlive(true);
            tcp.connect(address, (int) limit.toMillis());
            SocketStreams streams = new SocketStreams(tcp);
            return new ServerConnection(tcp, tcp, streams.input, streams.output, () -> false);
        } catch (IOException | UnsupportedAddressTypeException e) {
            tcp.close();
            throw e instanceof IOException failure ? failure : new IOException("this host has no IPv6", e);
        }
    }

    /** Starts TLS and verifies the server's name. Closes the connection if that fails. */
    ServerConnection secure(SSLSocketFactory factory, HttpTarget target, Duration limit) throws IOException {
        try {
            TlsTransport transport = new TlsTransport(tcp);
            SSLSocket tls = (SSLSocket) factory.createSocket(transport, target.host(), target.port(), true);
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            tls.setSSLParameters(parameters);
            tcp.setSoTimeout((int) limit.toMillis());
            tls.startHandshake();
            tcp.setSoTimeout(0);
            return new ServerConnection(
                    tcp, tls, tls.getInputStream(), tls.getOutputStream(), transport::hasWriteFailed);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    InputStream input() {
        return input;
    }

    OutputStream output() {
        return output;
    }

    /** Returns false if further writes are of no use. Over TLS, a failed write does not throw. */
    boolean isWritable() {
        return !tcp.isClosed() && !hasWriteFailed.getAsBoolean();
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Returns whether the server keeps the connection open without sending. Only for the time after a response. */
    boolean isIdle() {
        try {
            tcp.setSoTimeout(1);
            input().read();
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    /** Chooses whether closing resets the connection, so that the server cannot mistake it for the end of the data. */
    void resetOnClose(boolean resets) throws IOException {
        tcp.setSoLinger(resets, 0);
    }

    /** Closes the connection below TLS, whose own close would wait for a blocked writer. */
    @Override
    public void close() {
        try {
            tcp.close();
        } catch (IOException e) {
            // The descriptor is released anyway.
        }
    }
}
