package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ImpatientClients;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** One host of a {@link Cluster}, on which a node runs, dies and is started again. One thread at a time changes it. */
public final class ClusterNode {
    public static final Duration START_LIMIT = Duration.ofSeconds(130);

    private final Scenario scenario;
    private final ClusterNetwork network;
    private final int number;
    private final Map<String, String> options = new LinkedHashMap<>();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<Proc> paused = new ArrayList<>();
    private final List<NodeProcess> lives = new ArrayList<>();
    private List<String> shell = List.of();
    private Optional<SSLContext> trust = Optional.empty();
    private Path jar = Unibus.jar();
    private volatile @Nullable NodeProcess process;

    ClusterNode(Scenario scenario, ClusterNetwork network, int number) {
        this.scenario = scenario;
        this.network = network;
        this.number = number;
        option("--name", name());
        option("--cluster", network.clusterAddress(number));
        option("--store", "kv");
        if (network.adminUrl(number).isPresent()) {
            addAdminListener();
        }
    }

    private void addAdminListener() {
        option("--admin", network.host(number) + ":" + network.port(number, ClusterNetwork.ADMIN_PORT));
    }

    /** Sets the authentication and TLS of {@code unibus init}, before the first start. */
    void secure(SSLContext authority) {
        trust = Optional.of(authority);
        option("--bus-auth", "enforce").option("--tls", "auto").addAdminListener();
    }

    /** Returns what its clients trust; empty without TLS. */
    public Optional<SSLContext> trust() {
        return trust;
    }

    /** Returns a client that asks only this node. */
    public ControlPlaneClient client(Identity identity) {
        return ControlPlaneClient.of(url(), identity, trust);
    }

    /** Returns a client that asks only this node, and waits for each answer until the {@link HangLimit}. */
    public ControlPlaneClient patientClient(Identity identity) {
        return ImpatientClients.of(url(), identity, trust, HangLimit.DURATION, HangLimit.DURATION);
    }

    /** Returns whether the node serves a user now. */
    public boolean knows(Identity identity) {
        try {
            client(identity).roomsOf(identity.endpoint());
            return true;
        } catch (ProblemException | UnreachableException e) {
            return false;
        }
    }

    /** Sets the jar of this host: for its commands at once, and for its node from the next start on. */
    public ClusterNode install(Path installed) {
        jar = installed;
        return this;
    }

    Path jar() {
        return jar;
    }

    public int number() {
        return number;
    }

    public String name() {
        return "node" + number;
    }

    /** Returns the URL of its HTTP, which stays the same when the node is started again. */
    public URI url() {
        URI plain = network.url(number);
        return trust.isPresent() ? URI.create("https://" + plain.getAuthority()) : plain;
    }

    /** Returns the URL at which the test counts as the node's host, and so may read status and metrics. */
    URI hostUrl() {
        return trust.isPresent()
                ? URI.create("http://" + url().getHost() + ":" + network.port(number, ClusterNetwork.ADMIN_PORT))
                : network.adminUrl(number).orElseGet(this::url);
    }

    /**
     * Returns the address at which the test reaches its nats-server, which stays the same when the node is started
     * again.
     */
    public String nats() {
        return network.nats(number);
    }

    public Path dataDirectory() {
        return scenario.directory(name());
    }

    /** Sets an option from the next start on. */
    public ClusterNode option(String flag, String value) {
        options.put(flag, value);
        return this;
    }

    /** Removes an option from the next start on. */
    public ClusterNode withoutOption(String flag) {
        options.remove(flag);
        return this;
    }

    /** Sets an environment variable from the next start on. */
    public ClusterNode environment(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /** Runs the node through a command, such as a shell that becomes it, from the next start on. */
    public ClusterNode through(List<String> command) {
        shell = List.copyOf(command);
        return this;
    }

    /** Returns the words to put before a command that is to run on this host. */
    List<String> here() {
        return network.on(number);
    }

    /** Starts the node, and does not wait until it is ready. */
    public ClusterNode start() {
        assertThat(isRunning()).as("%s is running", name()).isFalse();
        NodeProcess.Builder builder = new NodeProcess.Builder(scenario)
                .in(dataDirectory())
                .named(name())
                .environment("UNIBUS_JAR", jar.toString())
                .through(Stream.concat(here().stream(), shell.stream()).toList())
                .http(network.host(number) + ":" + network.port(number, ClusterNetwork.HTTP_PORT))
                .nats(network.host(number) + ":" + network.port(number, ClusterNetwork.NATS_PORT));
        options.forEach(builder::with);
        environment.forEach(builder::environment);
        NodeProcess started = builder.start();
        lives.add(started);
        process = started;
        return this;
    }

    public NodeProcess.Ready awaitReady() {
        return process().awaitReady(START_LIMIT);
    }

    public NodeProcess process() {
        return Optional.ofNullable(process).orElseThrow(() -> new AssertionError(name() + " was not started"));
    }

    public boolean isRunning() {
        NodeProcess current = process;
        return current != null && current.isAlive();
    }

    /** Returns whether the node says that it is ready now. */
    public boolean isReady() {
        return Http.isReady(trust.isPresent() ? hostUrl() : url());
    }

    /** Sends a request with the node's token, as a command on its host does. */
    public Http.Answer getAsOperator(String path) {
        return Http.getAsOperator(hostUrl(), dataDirectory(), path);
    }

    /** Returns its {@code /status}; empty if it gives none. */
    public Optional<JsonObject> status() {
        return Optional.of(getAsOperator("/status"))
                .filter(answer -> answer.status() == 200)
                .map(Http.Answer::json)
                .filter(status ->
                        status.bool("names_withheld").isEmpty()); // a starting node has yet to write its token
    }

    /** Returns what the node has written to standard error since its first start. */
    public String log() {
        StringBuilder log = new StringBuilder();
        lives.forEach(life -> log.append(life.log()));
        return log.toString();
    }

    /** Kills the Java process with SIGKILL, after which its nats-server is told to end. */
    public void killJvm() {
        process().killJvm();
    }

    /** Kills its nats-server with SIGKILL. */
    void killChild() {
        process().killChild();
    }

    /**
     * Kills both processes with SIGKILL in the same moment, nats-server first, so that it does not hand its leaderships
     * over.
     */
    public void killHost() {
        process().child().kill();
        process().killJvm();
    }

    /** Limits its link to the other nodes to so many Mbit/s, until {@link Cluster#heal}. */
    public void throttle(int megabits) {
        network.throttle(number, megabits);
    }

    public void pauseJvm() {
        pause(jvm());
    }

    public void pauseChild() {
        pause(process().child());
    }

    /** Pauses both processes, as when a virtual machine is paused. */
    public void pauseHost() {
        Proc child = process().child();
        pause(jvm());
        pause(child);
    }

    private Proc jvm() {
        return Proc.of(process().pid()).orElseThrow(() -> new AssertionError(name() + " does not run"));
    }

    private void pause(Proc proc) {
        proc.pause();
        paused.add(proc);
    }

    /** Continues the processes that were paused, unless they have been killed since. */
    public void resume() {
        paused.stream().filter(Proc::isRunning).forEach(Proc::resume);
        paused.clear();
    }

    /** Asks the node to end, requires that it does so in order, and returns how long that took. */
    public Duration stop() {
        return process().stop();
    }

    /** Starts the node again on the data that it has, and waits until it is ready. */
    public NodeProcess.Ready restart() {
        return start().awaitReady();
    }

    /** Deletes the data, as when the host has lost its disk. The next start is on an empty directory. */
    public void wipeData() {
        awaitEnd();
        if (Files.exists(dataDirectory())) {
            Scenario.delete(dataDirectory());
        }
    }

    /** Copies what its disk holds now, for {@link #restoreData}. */
    public void copyData() {
        awaitEnd();
        Command.run(List.of("cp", "-a", dataDirectory().toString(), copy().toString()));
    }

    /** Replaces the data by the copy that {@link #copyData} made. */
    public void restoreData() {
        wipeData();
        Command.run(List.of("mv", copy().toString(), dataDirectory().toString()));
    }

    private Path copy() {
        return scenario.directory(name() + "-copy");
    }

    private void awaitEnd() {
        assertThat(isRunning()).as("%s is running", name()).isFalse();
        Await.until(
                "the end of what " + name() + " left",
                HangLimit.DURATION,
                () -> Proc.touching(dataDirectory()).isEmpty());
    }

    @Override
    public String toString() {
        return name();
    }
}
