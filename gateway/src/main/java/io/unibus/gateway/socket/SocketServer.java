package io.unibus.gateway.socket;

import io.unibus.gateway.Gateway;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Gives each connection to a Unix socket a session of one gateway. Thread-safe. Its creator closes it, and with it the gateway. */
public final class SocketServer implements AutoCloseable {
    private static final int MAX_PROGRAMS = 256;

    /** The further connections that are told why they are refused. */
    private static final int MAX_REFUSED = 16;

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration END_LIMIT = Duration.ofSeconds(3);

    private final Gateway gateway;
    private final SocketFile socket;
    private final SocketSettings settings;
    private final Set<SocketProgram> programs = ConcurrentHashMap.newKeySet();

    private SocketServer(Gateway gateway, SocketFile socket, SocketSettings settings) {
        this.gateway = gateway;
        this.socket = socket;
        this.settings = settings;
    }

    public static SocketServer start(Gateway gateway, SocketFile socket, SocketSettings settings) {
        SocketServer server = new SocketServer(gateway, socket, settings);
        DaemonThreads.start("gateway-acceptor", server::accept);
        return server;
    }

    private void accept() {
        while (true) {
            try {
                serve(socket.accept());
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                GatewayException.LOG.log(System.Logger.Level.WARNING, "cannot accept a program: {0}", e.getMessage());
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
    }

    private void serve(SocketChannel channel) throws IOException {
        if (programs.size() >= MAX_PROGRAMS + MAX_REFUSED) {
            channel.close();
            return;
        }
        SocketProgram program = new SocketProgram(gateway, channel, settings, programs.size() < MAX_PROGRAMS);
        programs.add(program);
        DaemonThreads.start("gateway-program", () -> {
            try {
                program.run();
            } finally {
                programs.remove(program);
            }
        });
    }

    /** Ends for a restart. The programs keep their offers for the next gateway. */
    public void stop() {
        socket.close();
        long deadline = System.nanoTime() + END_LIMIT.toNanos();
        endAll(program -> program.leave(deadline));
    }

    /** Ends for good, and gives the programs their last answers. */
    @Override
    public void close() {
        socket.close();
        endAll(SocketProgram::end);
    }

    private void endAll(Function<SocketProgram, CompletableFuture<Boolean>> end) {
        CompletableFuture<?>[] ends = programs.stream().map(end).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(ends)
                .thenApply(all -> true)
                .completeOnTimeout(false, END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        gateway.close();
    }
}
