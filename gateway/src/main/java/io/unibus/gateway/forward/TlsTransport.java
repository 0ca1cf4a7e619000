package io.unibus.gateway.forward;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;

/**
 * The socket below TLS, which notes a failed write instead of throwing. Java's TLS would also end the reading direction, and so
 * lose the response of a server that has refused an upload.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the state is that of the delegate
final class TlsTransport extends Socket {
    private final Socket tcp;
    private final SocketStreams streams;
    private volatile boolean hasWriteFailed;

    TlsTransport(Socket tcp) {
        super(Proxy.NO_PROXY);
        this.tcp = tcp;
        this.streams = new SocketStreams(tcp);
    }

    boolean hasWriteFailed() {
        return hasWriteFailed;
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                try {
                    streams.output.write(bytes, offset, length);
                } catch (IOException e) {
                    hasWriteFailed = true;
                }
            }
        };
    }

    @Override
    public InputStream getInputStream() {
        return streams.input;
    }

    @Override
    public boolean isConnected() {
        return tcp.isConnected();
    }

    @Override
    public InetAddress getInetAddress() {
        return tcp.getInetAddress();
    }

    @Override
    public int getPort() {
        return tcp.getPort();
    }

    @Override
    public int getSoLinger() throws SocketException {
        return tcp.getSoLinger();
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return tcp.getSoTimeout();
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        tcp.setSoTimeout(millis);
    }

    @Override
    public void shutdownInput() throws IOException {
        tcp.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        tcp.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        tcp.close();
    }
}
