package io.unibus.cluster.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sends damaged requests over one connection at a time, and reads all that is answered. Used by one thread. */
final class HttpFuzzer {
    /** Longer than the node waits for the rest of a request. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private static final int PIPELINED = 8;

    private final InetSocketAddress address;
    private final RequestDamage requests;
    private final Random random;
    private final FuzzTally tally;

    HttpFuzzer(URI node, RequestDamage requests, Random random, FuzzTally tally) {
        this.address = new InetSocketAddress(node.getHost(), node.getPort());
        this.requests = requests;
        this.random = random;
        this.tally = tally;
    }

    /** Sends requests until none are left. */
    void run(AtomicInteger left) {
        while (left.get() > 0) {
            try (Socket socket = connect(address)) {
                if (random.nextInt(3) == 0) {
                    sendBroken(socket, left);
                } else {
                    sendWellFramed(socket, left);
                }
            } catch (IOException e) {
                throw new AssertionError("the node takes no connections", e);
            }
        }
    }

    /** Connects; closing the socket leaves nothing behind in the kernel. */
    static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.setSoLinger(true, 0);
        socket.setTcpNoDelay(true);
        socket.connect(address, (int) LIMIT.toMillis());
        return socket;
    }

    private void sendBroken(Socket socket, AtomicInteger left) throws IOException {
        left.decrementAndGet();
        String sent = requests.nextBroken();
        if (!write(socket, sent)) {
            return;
        }
        if (random.nextInt(10) == 0) {
            tally.count("abandoned");
            return;
        }
        endOutput(socket);
        ResponseReader responses = new ResponseReader(socket.getInputStream());
        Optional<ResponseReader.Response> response = read(responses, sent.startsWith("HEAD "), () -> sent);
        if (response.isEmpty()) {
            tally.count("closed");
        }
        while (response.isPresent() && !response.get().isLast()) {
            response = read(responses, false, () -> sent); // to what follows the request
        }
    }

    private static void endOutput(Socket socket) {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            return; // the node has closed the connection
        }
    }

    /** Sends several requests at once, again and again, until the node closes the connection. */
    private void sendWellFramed(Socket socket, AtomicInteger left) throws IOException {
        ResponseReader responses = new ResponseReader(socket.getInputStream());
        while (left.get() > 0) {
            List<RequestText> batch = new ArrayList<>();
            for (int i = 0; i < PIPELINED; i++) {
                batch.add(requests.next());
            }
            if (!write(socket, textFrom(0, batch))) {
                return;
            }
            for (int i = 0; i < PIPELINED; i++) {
                left.decrementAndGet();
                boolean head = batch.get(i).method().equals("HEAD");
                int first = i;
                Optional<ResponseReader.Response> response = read(responses, head, () -> textFrom(first, batch));
                if (response.isEmpty()) {
                    tally.count("closed");
                }
                if (response.isEmpty() || response.get().isLast()) {
                    return;
                }
            }
        }
    }

    private static String textFrom(int first, List<RequestText> batch) {
        return batch.subList(first, batch.size()).stream()
                .map(RequestText::text)
                .collect(Collectors.joining());
    }

    private static boolean write(Socket socket, String text) {
        try {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            return true;
        } catch (IOException e) {
            return false; // the node has closed the connection
        }
    }

    /** Returns the next response; empty at the end of the connection, and after an answer that is not HTTP. */
    private Optional<ResponseReader.Response> read(ResponseReader responses, boolean head, Supplier<String> sent) {
        try {
            Optional<ResponseReader.Response> response = responses.next(head);
            if (response.isPresent()) {
                tally.count(response.get().outcome());
            }
            return response;
        } catch (ProtocolException | SocketTimeoutException e) {
            tally.addFault(String.valueOf(e.getMessage()), sent.get());
        } catch (IOException reset) {
            tally.count("reset");
        }
        return Optional.empty();
    }
}
