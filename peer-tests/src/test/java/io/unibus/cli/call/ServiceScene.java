package io.unibus.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ChildJava;
import io.unibus.client.Identity;
import io.unibus.client.PlainQueues;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A node with the room {@code team} of Alice and Bob, a client of each, and their commands. Closing it ends all of them. */
public final class ServiceScene implements AutoCloseable {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    public final BusRoom alice;
    public final BusRoom bob;

    private final Supplier<UnibusClient> clientOfAlice;
    private final Supplier<UnibusClient> clientOfBob;
    private final Identity identityOfAlice;
    private final Endpoint endpointOfBob;
    private final UnaryOperator<String> optionsOfPerson;
    private final Deque<Runnable> cleanups = new ArrayDeque<>();

    /** Creates the scene on the node that all tests share. */
    public ServiceScene() {
        TestBus bus = new TestBus();
        cleanups.push(bus::close);
        List<BusRoom> room = bus.room("team", "Alice", "Bob");
        alice = room.get(0);
        bob = room.get(1);
        clientOfAlice = () -> bus.connect("Alice");
        clientOfBob = () -> bus.connect("Bob");
        identityOfAlice = bus.profile("Alice").identity();
        endpointOfBob = bus.profile("Bob").identity().endpoint();
        Map<String, Path> profiles = Map.of(
                "alice", bus.profile("Alice").file(), "bob", bus.profile("Bob").file());
        optionsOfPerson = person -> "--profile " + profiles.get(person);
    }

    /** Creates the scene on an open node of its own, for a test that needs the node's {@code data} or the seed files. */
    public ServiceScene(Path directory) {
        TestNode node = TestNode.start(directory.resolve("data"), Map.of());
        cleanups.push(node::close);
        UnibusClient owner = connect(node, directory.resolve("alice.seed"));
        UnibusClient guest = connect(node, directory.resolve("bob.seed"));
        RoomPolicy policy = RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 16 << 20));
        alice = owner.createRoom(Optional.of(new Subject("team")), policy, Optional.of(new MemberName("Alice")));
        alice.invite(guest.endpoint(), "Bob");
        bob = guest.room(alice.id());
        clientOfAlice = () -> owner;
        clientOfBob = () -> guest;
        identityOfAlice = Identity.load(directory.resolve("alice.seed"));
        endpointOfBob = guest.endpoint();
        optionsOfPerson = person -> "--url " + node.http() + " --identity " + directory.resolve(person + ".seed");
    }

    private UnibusClient connect(TestNode node, Path seed) {
        UnibusClient client = UnibusClient.builder(node.http())
                .identity(Identity.create(seed))
                .stateless()
                .connect();
        cleanups.push(client::close);
        return client;
    }

    /** Creates a queue of Alice and Bob, and returns it as Alice's client has it. */
    public BusRoom queue(String subject, long bytes) {
        RoomPolicy policy = RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), bytes));
        BusRoom queue = clientOfAlice
                .get()
                .createRoom(Optional.of(new Subject(subject)), policy, Optional.of(new MemberName("Alice")));
        queue.invite(endpointOfBob, "Bob");
        return queue;
    }

    /** Creates a queue like {@link #queue}, but one that still needs {@code room upgrade}. */
    public BusRoom plainQueue(String subject, long bytes) {
        UnibusClient owner = clientOfAlice.get();
        HistoryPolicy limits = new HistoryPolicy(Duration.ofHours(1), bytes);
        return owner.room(PlainQueues.create(
                owner.controlPlane(), identityOfAlice, subject, limits, Map.of(endpointOfBob, "Bob")));
    }

    /** Returns a room as a client of Bob has it. */
    public BusRoom roomOfBob(BusRoom room) {
        return clientOfBob.get().room(room.id());
    }

    public Endpoint endpointOfBob() {
        return endpointOfBob;
    }

    /** Runs a command in this process. */
    public CommandRun run(String person, String words, String... more) {
        return CommandRun.of(
                Stream.concat(words(person, words).stream(), Stream.of(more)).toList());
    }

    /** Starts a command as a process, through the launcher and so with its class data. A script that it runs finds {@code unibus} too. */
    public Process start(String person, String words, String... more) throws IOException {
        return startBy(List.of(), person, words, more);
    }

    /** Starts a command as the last arguments of another. */
    public Process startBy(List<String> launcher, String person, String words, String... more) throws IOException {
        return launch(launcher, List.of(ROOT.resolve("bin/unibus").toString()), person, words, more);
    }

    /** Starts a command like {@link #startBy}, but without {@code bin/unibus}, which mends some things before Java sees them. */
    Process startJavaBy(List<String> launcher, String person, String words) throws IOException {
        List<String> java = ChildJava.command("-Xmx64m");
        java.add("io.unibus.node.cli.Main");
        return launch(launcher, java, person, words);
    }

    private Process launch(List<String> launcher, List<String> program, String person, String words, String... more)
            throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(program);
        command.addAll(words(person, words));
        command.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.put("UNIBUS_JAR", ROOT.resolve("node/target/unibus.jar").toString());
        environment.put("UNIBUS_JAVA_OPTS", ChildJava.COMPILER_OPTIONS + " -Xmx64m");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PATH", ROOT.resolve("bin") + File.pathSeparator + environment.get("PATH"));
        Process process = builder.start();
        cleanups.push(process::destroyForcibly);
        return process;
    }

    /** Starts {@code serve} as Bob with a script, and returns when it serves. */
    Process serve(String service, String options, String script) throws IOException {
        Process serve = start("bob", "serve team " + service + " " + options, "--", "sh", "-c", script);
        assertThat(serve.errorReader(StandardCharsets.UTF_8).readLine()).isEqualTo("serving " + service + " in team");
        return serve;
    }

    private List<String> words(String person, String command) {
        return List.of((command + " " + optionsOfPerson.apply(person)).split(" +"));
    }

    public static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                .as("has ended")
                .isTrue();
        return process.exitValue();
    }

    static BufferedReader lines(InputStream bytes) {
        return new BufferedReader(new InputStreamReader(bytes, StandardCharsets.UTF_8));
    }

    /** Waits until the processes whose pids a line has are gone, or zombies. */
    public static void awaitGone(String pids) throws InterruptedException {
        assertThat(pids).matches("\\d+( \\d+)*");
        Polling.everyMillis(10)
                .await(
                        "the end of the processes " + pids,
                        () -> Stream.of(pids.split(" ", -1))
                                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                                .allMatch(process -> process.info().command().isEmpty()));
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
    }
}
