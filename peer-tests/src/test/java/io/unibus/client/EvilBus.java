package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The bus of an evil node: passes on what an honest one and its clients say to each other, and changes, drops, doubles
 * or adds messages as it is told. Thread-safe; closed by the test.
 */
final class EvilBus implements AutoCloseable {
    private final ServerSocket listener;
    private final URI honest;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Queue<String> logins = new ConcurrentLinkedQueue<>();
    private final Queue<BusPacket> heard = new ConcurrentLinkedQueue<>();
    private final Queue<BusPacket> published = new ConcurrentLinkedQueue<>();
    private volatile UnaryOperator<String> greeting = UnaryOperator.identity();
    private volatile Function<BusPacket, List<BusPacket>> toClients = List::of;
    private volatile Function<BusPacket, List<BusPacket>> fromClients = List::of;
    /** The connections on which a subject was heard last. */
    private final Map<String, OutputStream> listeners = new ConcurrentHashMap<>();

    /** The id of the latest subscription to each subject. */
    private final Map<String, String> subscriptions = new ConcurrentHashMap<>();

    private final Consumer<byte[]> record;

    private EvilBus(ServerSocket listener, URI honest, Consumer<byte[]> record) {
        this.listener = listener;
        this.honest = honest;
        this.record = record;
    }

    /** @param record is given all that passes */
    static EvilBus before(URI honest, Consumer<byte[]> record) throws IOException {
        EvilBus bus = new EvilBus(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), honest, record);
        run(bus::accept);
        return bus;
    }

    URI url() {
        return URI.create("nats://127.0.0.1:" + listener.getLocalPort());
    }

    /** Changes the line with which the server greets, and which holds the nonce. */
    void greet(UnaryOperator<String> lie) {
        greeting = lie;
    }

    /** Replaces each message from a client with others. */
    void fromClients(Function<BusPacket, List<BusPacket>> lie) {
        fromClients = lie;
    }

    /** Replaces each message to a client with others. */
    void toClients(Function<BusPacket, List<BusPacket>> lie) {
        toClients = lie;
    }

    /** Returns what a server tells a client if nobody has listened to its last request. */
    BusPacket noResponders() {
        String reply = published.stream()
                .map(packet -> packet.line().split(" ", -1))
                .filter(words -> words[0].equals("PUB") && words.length == 4)
                .reduce((earlier, later) -> later)
                .orElseThrow()[2];
        String id = subscriptions.get(reply.substring(0, reply.lastIndexOf('.')) + ".*");
        byte[] status = "NATS/1.0 503\r\n\r\n".getBytes(ISO_8859_1);
        return new BusPacket("HMSG " + reply + " " + id + " " + status.length + " " + status.length, status);
    }

    /** Replaces the next message on a subject with others, and lets all further ones pass. */
    void onNext(String subject, Function<BusPacket, List<BusPacket>> lie) {
        AtomicBoolean told = new AtomicBoolean();
        toClients = packet -> packet.subject().equals(subject) && told.compareAndSet(false, true)
                ? lie.apply(packet)
                : List.of(packet);
    }

    /** Sends a message to the client that last heard one on its subject. */
    void say(BusPacket packet) throws IOException {
        write(listeners.getOrDefault(packet.subject(), OutputStream.nullOutputStream()), packet);
    }

    /** Returns what the honest bus has sent to clients on a subject, before it was changed. */
    List<BusPacket> heard(String subject) {
        return on(subject, heard);
    }

    /** Returns what clients have published to a subject, before it was changed. */
    List<BusPacket> published(String subject) {
        return on(subject, published);
    }

    private static List<BusPacket> on(String subject, Queue<BusPacket> packets) {
        return packets.stream()
                .filter(packet -> packet.subject().equals(subject))
                .toList();
    }

    /** Returns what clients have said to log in. */
    List<String> logins() {
        return List.copyOf(logins);
    }

    /** Ends all present connections, with what is on its way in them. */
    void cut() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(honest.getHost(), honest.getPort());
            sockets.addAll(List.of(client, server));
            OutputStream toClient = client.getOutputStream();
            run(() -> pass(server, client, packet -> {
                heard.add(packet);
                listeners.put(packet.subject(), toClient);
                return toClients.apply(packet);
            }));
            run(() -> pass(client, server, packet -> {
                published.add(packet);
                return fromClients.apply(packet);
            }));
        }
    }

    private void pass(Socket from, Socket to, Function<BusPacket, List<BusPacket>> lie) throws IOException {
        try (from;
                to) {
            InputStream in = new BufferedInputStream(from.getInputStream());
            for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
                if (BusPacket.isMessage(line)) {
                    BusPacket packet = new BusPacket(line, in.readNBytes(BusPacket.length(line)));
                    in.skipNBytes(2);
                    record.accept(packet.body());
                    for (BusPacket told : lie.apply(packet)) {
                        write(to.getOutputStream(), told);
                    }
                    continue;
                }
                record.accept(line.getBytes(ISO_8859_1));
                if (line.startsWith("CONNECT ")) {
                    logins.add(line);
                } else if (line.startsWith("SUB ")) {
                    subscriptions.put(line.split(" ", -1)[1], line.substring(line.lastIndexOf(' ') + 1));
                }
                write(to.getOutputStream(), line.startsWith("INFO ") ? greeting.apply(line) : line);
            }
        }
    }

    private static void write(OutputStream out, BusPacket packet) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes((packet.line() + "\r\n").getBytes(ISO_8859_1));
        bytes.writeBytes(packet.body());
        bytes.writeBytes(new byte[] {'\r', '\n'});
        write(out, bytes.toByteArray());
    }

    private static void write(OutputStream out, String line) throws IOException {
        write(out, (line + "\r\n").getBytes(ISO_8859_1));
    }

    private static void write(OutputStream out, byte[] bytes) throws IOException {
        synchronized (out) {
            out.write(bytes);
        }
    }

    /** Returns the next line; empty at the end. */
    private static String readLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.write(next);
        }
        return line.toString(ISO_8859_1).stripTrailing();
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void run(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // one of the two has gone, or the test is over
                    }
                },
                "evil-bus");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
