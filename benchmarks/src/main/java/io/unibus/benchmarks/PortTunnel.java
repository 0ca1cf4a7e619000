package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.Profile;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The processes that lead from one port on loopback to another. The creator closes it. */
final class PortTunnel implements AutoCloseable {
    static final Path SSHD = Path.of("/usr/sbin/sshd");

    private static final String HOST = "127.0.0.1";

    private final Path directory;
    private final Map<String, ChildProcess> processes = new LinkedHashMap<>();
    private String sshServer = "";

    PortTunnel(Path directory) {
        this.directory = directory;
    }

    /** Starts {@code port expose} and {@code port connect} as new members of a room, and returns the listener's port. */
    int throughRoom(BenchmarkRun run, BusAdmin admin, BusRoom room, int target)
            throws IOException, InterruptedException {
        int port = freePort();
        start("port expose", asMember(run, admin, room, "expose", HOST + ":" + target), "serving ");
        start("port connect", asMember(run, admin, room, "connect", "--listen=" + HOST + ":" + port), "listening on ");
        return port;
    }

    /** Starts the same commands of a bundle, in a new room. */
    int throughBundle(BundleUnderTest bundle, int target) throws IOException, InterruptedException {
        String room = bundle.newRoom(RoomPolicy.DEFAULT);
        int port = freePort();
        String listen = "--listen=" + HOST + ":" + port;
        start(
                "port expose",
                bundle.unibus(bundle.owner(), "port", "expose", room, "bench", HOST + ":" + target),
                "serving ");
        start(
                "port connect",
                bundle.unibus(bundle.worker(), "port", "connect", room, "bench", listen),
                "listening on ");
        return port;
    }

    private ProcessBuilder asMember(BenchmarkRun run, BusAdmin admin, BusRoom room, String command, String address) {
        Profile member = admin.newProfile(directory.resolve(command));
        room.invite(member.identity().endpoint());
        Path profile = member.file();
        return LineProcess.command(
                run,
                profile,
                run.root().resolve("bin/unibus").toString(),
                "port",
                command,
                room.id().value(),
                "bench",
                "--transport=" + (HOST.equals(admin.url().getHost()) ? "nats" : "websocket"),
                address);
    }

    /**
     * Starts an OpenSSH server that takes only a new key, with {@code ssh -R} and {@code ssh -L}. Returns the port of the latter.
     *
     * @param listened the server's own address
     * @param reached the address at which clients reach it
     */
    int throughSsh(int target, String listened, String reached) throws IOException, InterruptedException {
        if (Files.isExecutable(SSHD)
                && Files.isWritable(Path.of("/run"))) { // root's sshd needs it, and only its service makes it
            Files.createDirectories(Path.of("/run/sshd"));
        }
        Path key = directory.resolve("key");
        ChildProcess.secondsOf(new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()));
        int server = freePort();
        Files.writeString(directory.resolve("known"), "* " + Files.readString(directory.resolve("key.pub")));
        Path options = Files.write(
                directory.resolve("sshd_config"),
                List.of(
                        "ListenAddress " + listened + ":" + server,
                        "HostKey " + key,
                        "AuthorizedKeysFile " + key + ".pub",
                        "AuthenticationMethods publickey",
                        "StrictModes no",
                        "PidFile none"));
        start("sshd", new ProcessBuilder(SSHD.toString(), "-D", "-e", "-f", options.toString()), "Server listening");
        sshServer = "ssh://" + reached + ":" + server;
        int middle = freePort();
        forward("-R", middle, target);
        int port = freePort();
        forward("-L", port, middle);
        return port;
    }

    /** Starts ssh with a terminal, so that both ends set TCP_NODELAY. */
    private void forward(String flag, int from, int to) throws IOException, InterruptedException {
        start(
                "ssh " + flag,
                ssh("echo ready to forward; cat", "-tt", flag + HOST + ":" + from + ":" + HOST + ":" + to),
                "ready to forward");
    }

    /** Returns a command for the OpenSSH server, with the cipher of calls. */
    ProcessBuilder ssh(String command, String... options) {
        ProcessBuilder builder = new ProcessBuilder(
                "ssh",
                "-Fnone",
                "-caes256-gcm@openssh.com",
                "-oBatchMode=yes",
                "-oIdentityAgent=none",
                "-oExitOnForwardFailure=yes",
                "-oUserKnownHostsFile=" + directory.resolve("known"),
                "-i" + directory.resolve("key"));
        builder.command().addAll(List.of(options));
        builder.command().addAll(List.of(sshServer, command));
        return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    private void start(String name, ProcessBuilder command, String ready) throws IOException, InterruptedException {
        Path log = directory.resolve(name + ".log");
        ChildProcess child =
                ChildProcess.start(command.redirectErrorStream(true).redirectOutput(log.toFile()));
        processes.put(name, child);
        long begin = System.nanoTime();
        while (!Files.readString(log).contains(ready)) {
            if (child.process().waitFor(50, TimeUnit.MILLISECONDS)
                    || System.nanoTime() - begin > MessagePath.LIMIT.toNanos()) {
                throw child.failure("has not started");
            }
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    Map<String, ChildProcess> processes() {
        return processes;
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
    }
}
