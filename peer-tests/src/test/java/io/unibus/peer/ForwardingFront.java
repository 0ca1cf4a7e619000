package io.unibus.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A proxy that serves a node below a path, and lists nodes of the test's choice: so a client sees addresses that mean something
 * else to it than to the node, as on another machine.
 */
final class ForwardingFront implements AutoCloseable {
    private static final String PREFIX = "/some/prefix";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final URI node;
    private final boolean passesWebSockets;
    private final List<BusNode> listed;

    /** @param passesWebSockets if not, it answers 404 at {@code /bus} */
    ForwardingFront(URI node, boolean passesWebSockets, List<BusNode> listed) throws IOException {
        this.node = node;
        this.passesWebSockets = passesWebSockets;
        this.listed = listed;
        threads.execute(this::accept);
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort() + PREFIX);
    }

    String webSocket() {
        return url().toString().replace("http:", "ws:") + "/bus";
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                threads.execute(() -> serve(client));
            }
        } catch (IOException closed) {
            cut();
        }
    }

    private void serve(Socket client) {
        try (client) {
            String head = readHead(client.getInputStream());
            String path = head.split(" ", -1)[1];
            if (path.equals(PREFIX + "/nodes")) {
                answer(client, 200, JsonWriter.object(new BusNodes(listed)::writeFields));
            } else if (!path.startsWith(PREFIX) || (path.endsWith("/bus") && !passesWebSockets)) {
                answer(client, 404, new byte[0]);
            } else {
                String oneRequest = path.endsWith("/bus") ? "\r\n" : "\r\nConnection: close\r\n";
                forward(client, head.replaceFirst(PREFIX, "").replaceFirst("\r\n", oneRequest));
            }
        } catch (IOException ended) {
            sockets.remove(client);
        }
    }

    static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("no request");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void answer(Socket client, int status, byte[] body) throws IOException {
        String head = "HTTP/1.1 " + status + " X\r\nConnection: close\r\nContent-Length: " + body.length + "\r\n\r\n";
        client.getOutputStream().write(head.getBytes(ISO_8859_1));
        client.getOutputStream().write(body);
    }

    private void forward(Socket client, String head) throws IOException {
        try (Socket server = new Socket(node.getHost(), node.getPort())) {
            server.getOutputStream().write(head.getBytes(ISO_8859_1));
            threads.execute(() -> copy(client, server));
            server.getInputStream().transferTo(client.getOutputStream());
        }
    }

    private void copy(Socket client, Socket server) {
        try (server) {
            client.getInputStream().transferTo(server.getOutputStream());
        } catch (IOException ended) {
            sockets.remove(client);
        }
    }

    /** Ends all connections. */
    void cut() {
        for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
