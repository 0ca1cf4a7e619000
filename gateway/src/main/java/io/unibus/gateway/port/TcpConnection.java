package io.unibus.gateway.port;

import io.unibus.client.CallException;
import io.unibus.client.call.CallStream;
import io.unibus.gateway.forward.ResetDetector;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Copies between a socket and a call, with one thread for each direction. Any thread may close it. */
final class TcpConnection implements AutoCloseable {
    private static final int SMALL_BUFFER_BYTES = 16 << 10;
    private static final int LARGE_BUFFER_BYTES = 128 << 10;

    /** The time in which the other side can still take what a socket has received before its reset. */
    private static final int LAST_BYTES_SECONDS = 5;

    private final SocketChannel socket;
    private final Executor threads;
    private final Semaphore largeBuffers;
    private final Consumer<TcpConnection> onClose;
    private final ResetDetector resets = new ResetDetector();

    /** Completes when the direction towards the socket is over, and says whether it has ended in order. */
    private final CompletableFuture<Boolean> delivered = new CompletableFuture<>();

    TcpConnection(SocketChannel socket, Executor threads, Semaphore largeBuffers, Consumer<TcpConnection> onClose) {
        this.socket = socket;
        this.threads = threads;
        this.largeBuffers = largeBuffers;
        this.onClose = onClose;
    }

    /**
     * Copies until both directions have ended. The owner ends the call afterwards, and closes this connection if the call fails.
     *
     * @param finish ends this side's direction of the call
     * @param guard inspects the first bytes from the socket
     * @throws IOException when the connection has not ended in order
     */
    void relay(CallStream call, Runnable finish, Optional<WebPageGuard> guard)
            throws IOException, InterruptedException {
        try {
            threads.execute(() -> deliver(call));
            if (guard.isEmpty() || sendInspected(call, guard.get())) {
                sendAll(call);
            }
            resets.requireNoReset();
            if (delivered.isDone()) {
                awaitDelivery();
            }
            finish.run();
        } catch (CallException e) {
            awaitDelivery(); // the bytes before a failure often say why it came
            throw e;
        } catch (RejectedExecutionException e) {
            throw new IOException("the port is closed", e);
        }
        awaitDelivery();
        socket.setOption(StandardSocketOptions.SO_LINGER, -1);
    }

    /** Sends until the guard has admitted the connection. Returns false if the socket's bytes end before. */
    private boolean sendInspected(CallStream call, WebPageGuard guard) throws IOException {
        byte[] buffer = new byte[SMALL_BUFFER_BYTES];
        while (!guard.isDone()) {
            int length = socket.read(ByteBuffer.wrap(buffer));
            if (length < 0) {
                return false;
            }
            byte[] bytes = Arrays.copyOf(buffer, length);
            guard.inspect(bytes);
            call.send(MessageType.BYTES, bytes);
        }
        return true;
    }

    private void sendAll(CallStream call) throws IOException {
        ByteBuffer small = ByteBuffer.allocate(SMALL_BUFFER_BYTES);
        while (sendNext(small, call) >= 0) {
            if (!small.hasRemaining() && largeBuffers.tryAcquire()) {
                try {
                    sendBurst(call);
                } finally {
                    largeBuffers.release();
                }
            }
        }
    }

    /** Sends large parts while bytes are waiting, so that an idle connection holds no large buffer. */
    private void sendBurst(CallStream call) throws IOException {
        InputStream waiting = socket.socket().getInputStream();
        for (int length = waiting.available(); length > 0; length = waiting.available()) {
            sendNext(ByteBuffer.allocate(Math.min(length, LARGE_BUFFER_BYTES)), call);
        }
    }

    @SuppressWarnings("ByteBufferBackingArray") // allocated by this class
    private int sendNext(ByteBuffer buffer, CallStream call) throws IOException {
        int length = socket.read(buffer.clear());
        if (length > 0) {
            call.send(
                    MessageType.BYTES, buffer.hasRemaining() ? Arrays.copyOf(buffer.array(), length) : buffer.array());
        }
        return length;
    }

    private void awaitDelivery() throws IOException, InterruptedException {
        try {
            if (!delivered.get()) {
                throw new IOException("the connection was reset");
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void deliver(CallStream call) {
        try {
            call.input().transferTo(new SocketOutput(call));
            socket.shutdownOutput();
            delivered.complete(true);
        } catch (IOException | RuntimeException e) {
            close();
        }
    }

    /** Discards what follows a failed write, while the other thread passes on what the socket has received before its reset. */
    private final class SocketOutput extends OutputStream {
        private final CallStream call;

        SocketOutput(CallStream call) {
            this.call = call;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
            try {
                while (rest.hasRemaining() && !delivered.isDone()) {
                    resets.write(() -> socket.write(rest));
                }
            } catch (IOException e) {
                delivered.complete(false);
                CompletableFuture.delayedExecutor(LAST_BYTES_SECONDS, TimeUnit.SECONDS, Runnable::run)
                        .execute(call::cancel);
            }
        }
    }

    @Override
    public void close() {
        onClose.accept(this);
        try {
            socket.close();
        } catch (IOException ignored) {
            // The descriptor is released anyway.
        }
        delivered.complete(false);
    }
}
