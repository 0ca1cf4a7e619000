package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host or a peer's machine in a drill. It is a directory, with the stand-ins of {@code machine.sh} for its commands. */
public final class DrillMachine {
    private static final Path STAND_INS = Unibus.root().resolve("cluster-tests/src/test/drills/machine.sh");
    private static final Pattern PATH = Pattern.compile("(?<=[\\s:=])/(etc|var|root)\\b");
    private static final Pattern ADDRESS = Pattern.compile("\\b10\\.0\\.0\\.(\\d+)");
    private static final long POLL_MILLIS = 1000;

    private final Scenario scenario;
    private final LoopbackNetwork network;
    private final Path directory;
    private final String name;
    private List<Proc> frozen = List.of();

    private DrillMachine(Scenario scenario, LoopbackNetwork network, Path directory, String name) {
        this.scenario = scenario;
        this.network = network;
        this.directory = directory;
        this.name = name;
    }

    /** Returns a machine on which this build is installed. The directory of a host is named after its address. */
    static DrillMachine create(Scenario scenario, LoopbackNetwork network, Path directory, String name) {
        try {
            for (String path : List.of("etc/unibus", "var/lib", "root")) {
                Files.createDirectories(directory.resolve(path));
            }
            Files.createSymbolicLink(directory.resolve("release"), Unibus.root());
            return new DrillMachine(scenario, network, directory, name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String address() {
        return directory.getFileName().toString();
    }

    public Path home() {
        return directory.resolve("root");
    }

    /** Returns the place of a file that has an absolute path in the manual. */
    public Path path(String absolute) {
        return Path.of(directory + absolute);
    }

    /** Returns what its node and its programs have logged. */
    public String logged() {
        return type("cat \"$NODE_LOG\"");
    }

    /** Returns the jar of the installed release. */
    Path jar() {
        return directory.resolve("release/node/target/unibus.jar");
    }

    /** Puts the package of a release into the home directory. */
    public void download(Path tree, String file) {
        try {
            Files.createSymbolicLink(home().resolve(file), tree);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a host the only one in the profile of this machine. */
    public void keepOnlyUrlOf(DrillMachine host) {
        type("sed -i 's|^urls=.*|urls=https://" + host.address() + ":8420|' ~/.config/unibus/default");
    }

    /** Runs commands with the paths and addresses of the manual, requires their success, and returns their standard output. */
    public String type(String commands) {
        Unibus.Result result = attempt(commands);
        assertThat(result.exitCode())
                .as("on %s:%n%s%n%s%s", name, commands, result.output(), result.errors())
                .isZero();
        return result.output();
    }

    /** Runs commands that may fail. */
    public Unibus.Result attempt(String commands) {
        return scenario.unibus().run(shell(commands), HangLimit.DURATION.multipliedBy(2));
    }

    /** Waits until commands print a text. */
    public void awaitPrinted(String commands, String text) {
        Polling.everyMillis(POLL_MILLIS)
                .await(
                        "\"" + text + "\" from " + commands + " on " + name,
                        HangLimit.DURATION,
                        () -> attempt(commands).output().contains(text));
    }

    /** Starts {@code unibus} with arguments for the shell. */
    Process startUnibus(String arguments) {
        return start(shell("launch " + arguments));
    }

    /** Starts a program, whose errors go to the log of this machine. */
    Process start(List<String> command) {
        return start(builder(command));
    }

    private Process start(ProcessBuilder builder) {
        ProcessBuilder.Redirect log = ProcessBuilder.Redirect.appendTo(log().toFile());
        try {
            return builder.redirectErrorStream(true).redirectOutput(log).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts the power of a host. */
    public void crash() {
        List<Proc> processes = nodeAndServer();
        processes.forEach(Proc::kill);
        type("touch ../lost; while is_running; do sleep 0.05; done");
        Await.until(
                "the end of " + name,
                HangLimit.DURATION,
                () -> processes.stream().noneMatch(Proc::isRunning));
    }

    public void boot() {
        type("rm ../lost; systemctl start unibus");
    }

    /** Pauses a host, as a hypervisor does. */
    public void freeze() {
        frozen = nodeAndServer();
        frozen.forEach(Proc::pause);
        type("touch ../lost");
    }

    public void wake() {
        type("rm ../lost");
        frozen.forEach(Proc::resume);
    }

    /** Tells whether this is a host that has a configuration and is not lost. */
    boolean isInService() {
        return Files.exists(directory.resolve("etc/unibus/node.properties"))
                && !Files.exists(directory.resolve("lost"));
    }

    private List<Proc> nodeAndServer() {
        return type("cat ../node.pid /var/lib/unibus/nats-server.pid")
                .lines()
                .map(pid -> Proc.of(Long.parseLong(pid)).orElseThrow())
                .toList();
    }

    private Path log() {
        return scenario.logs().resolve(name + ".log");
    }

    private ProcessBuilder shell(String commands) {
        String local = PATH.matcher(commands).replaceAll(Matcher.quoteReplacement(directory.toString()) + "$0");
        local = ADDRESS.matcher(local).replaceAll(address -> network.host(Integer.parseInt(address.group(1))));
        return builder(List.of("bash", "-euo", "pipefail", "-c", ". \"$0\"\n" + local, STAND_INS.toString()));
    }

    private ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = scenario.unibus().builder(List.of()).command(command);
        Map<String, String> environment = builder.environment();
        environment.put("HOME", home().toString());
        environment.put("XDG_CONFIG_HOME", home().resolve(".config").toString());
        environment.put("XDG_STATE_HOME", home().resolve(".local/state").toString());
        environment.put("MACHINE", directory.toString());
        environment.put("NODE_NAME", name);
        environment.put("NODE_LOG", log().toString());
        return builder.directory(home().toFile());
    }
}
