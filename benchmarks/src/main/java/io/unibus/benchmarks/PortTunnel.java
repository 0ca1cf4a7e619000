package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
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

    PortTunnel(Path directory) {
        this.directory = directory;
    }

    /** Starts {@code port expose} and {@code port connect} as new members of a room, and returns the listener's port. */
    int throughRoom(BenchmarkRun run, URI node, BusRoom room, int target) throws IOException, InterruptedException {
        int port = freePort();
        start("port expose", asMember(run, node, room, "expose", HOST + ":" + target), "serving ");
        start("port connect", asMember(run, node, room, "connect", "--listen=" + HOST + ":" + port), "listening on ");
        return port;
    }

    private ProcessBuilder asMember(BenchmarkRun run, URI node, BusRoom room, String command, String address) {
        Identity identity = Identity.generate(new SecureRandom());
        room.invite(identity.endpoint());
        Path profile = Profile.create(directory.resolve(command), identity, List.of(node), List.of())
                .file();
        return LineProcess.command(
                run,
                profile,
                run.root().resolve("bin/unibus").toString(),
                "port",
                command,
                room.id().value(),
                "bench",
                address);
    }

    /** Starts an OpenSSH server that takes only a new key, with {@code ssh -R} and {@code ssh -L}. Returns the port of the latter. */
    int throughSsh(int target) throws IOException, InterruptedException {
        Path key = directory.resolve("key");
        try (ChildProcess generator = ChildProcess.start(
                new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))) {
            generator.awaitSuccess();
        }
        int server = freePort();
        Files.writeString(directory.resolve("known"), "* " + Files.readString(directory.resolve("key.pub")));
        Path options = Files.write(
                directory.resolve("sshd_config"),
                List.of(
                        "ListenAddress " + HOST + ":" + server,
                        "HostKey " + key,
                        "AuthorizedKeysFile " + key + ".pub",
                        "AuthenticationMethods publickey",
                        "StrictModes no",
                        "PidFile none",
                        "ForceCommand echo forwarding; cat"));
        start("sshd", new ProcessBuilder(SSHD.toString(), "-D", "-e", "-f", options.toString()), "Server listening");
        int middle = freePort();
        forward("-R", middle, target, server);
        int port = freePort();
        forward("-L", port, middle, server);
        return port;
    }

    /** Starts ssh with the cipher of calls, and with a terminal so that both ends set TCP_NODELAY. */
    private void forward(String flag, int from, int to, int server) throws IOException, InterruptedException {
        start(
                "ssh " + flag,
                new ProcessBuilder(
                        "ssh",
                        "-tt",
                        "-Fnone",
                        "-caes256-gcm@openssh.com",
                        "-oBatchMode=yes",
                        "-oIdentityAgent=none",
                        "-oExitOnForwardFailure=yes",
                        "-oUserKnownHostsFile=" + directory.resolve("known"),
                        "-i" + directory.resolve("key"),
                        "-p" + server,
                        flag + HOST + ":" + from + ":" + HOST + ":" + to,
                        HOST),
                "forwarding");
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
