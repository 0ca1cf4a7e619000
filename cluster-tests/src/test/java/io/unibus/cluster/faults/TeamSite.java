package io.unibus.cluster.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.StreamState;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobQueue;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Three nodes with one small queue, and the owner, the members and the workers of that queue. For one thread. */
final class TeamSite implements AutoCloseable {
    private static final int LOG_BYTES = 8 << 20;

    /** Two frames of this size make a cut. */
    static final int HALF_A_CUT = LOG_BYTES / 15;

    /** The time after which these nodes free a file that no checkpoint lists. */
    private static final Duration GRACE = Duration.ofSeconds(4);

    private static final long ARCHIVE_BYTES = 4L * LOG_BYTES;
    private static final long CHUNK_BYTES = 256 << 10;
    private static final String ARCHIVE_FILE = "archive of ended jobs";

    /** A {@link TeamWorker} with an identity of its own. */
    record Worker(Endpoint endpoint, Process process, Path log) {
        /** Waits until it has connected. */
        void awaitReady() {
            Await.until("a worker to connect", HangLimit.DURATION, () -> {
                assertThat(process.isAlive()).as("the worker of %s runs", log).isTrue();
                return contentOf(log.toFile(), UTF_8).contains(TeamWorker.READY);
            });
        }

        /** Lets it open the queue and work. */
        Worker begin() {
            try {
                process.getOutputStream().write('\n');
                process.getOutputStream().flush();
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void kill() {
            process.destroyForcibly();
            Await.until("a worker to end", HangLimit.DURATION, () -> !process.isAlive());
        }
    }

    private final Scenario scenario;
    private final Cluster cluster;
    private final Identity owner;
    private final List<UnibusClient> clients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private @Nullable BusRoom room;

    private TeamSite(Scenario scenario, Cluster cluster, Identity owner) {
        this.scenario = scenario;
        this.cluster = cluster;
        this.owner = owner;
    }

    /** Starts the nodes, with a budget for files such as {@code 8M}. The queue does not exist yet. */
    static TeamSite start(Scenario scenario, String fileBudget) throws IOException {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .with("--file-max-bytes", fileBudget)
                .environment(
                        "UNIBUS_JAVA_OPTS", Unibus.QUICK_KEEPERS + " -Dunibus.files.grace-millis=" + GRACE.toMillis())
                .start()
                .awaitReady();
        TeamSite site = new TeamSite(scenario, cluster, Identity.create(scenario.directory("owner.seed")));
        Files.createFile(site.eventFile());
        cluster.addAdmin(site.owner.endpoint());
        cluster.awaitKnown(site.owner);
        cluster.awaitReplicas(3);
        return site;
    }

    Cluster cluster() {
        return cluster;
    }

    Path ownerSeed() {
        return scenario.directory("owner.seed");
    }

    void createQueue() {
        UnibusClient client = connect(owner);
        RoomPolicy policy = RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(2), LOG_BYTES));
        room = Retries.value("the queue", () -> client.createRoom(Optional.empty(), policy));
    }

    /** Opens the existing queue with a new client of its owner. */
    void openQueue() {
        UnibusClient client = connect(owner);
        room = Retries.value(
                "the queue",
                () -> client.room(client.controlPlane().rooms().get(0).roomId()));
    }

    /** Returns the queue as its owner sees it. */
    BusRoom room() {
        return Optional.ofNullable(room).orElseThrow();
    }

    /** Returns the queue of a new member who manages all services, and so writes no checkpoint. All nodes must run. */
    JobQueue newManager() {
        return newManagersRoom().jobs();
    }

    BusRoom newManagersRoom() {
        UnibusClient client = connect(admit(scenario.nextName("web"), "read,call,manage"));
        return Retries.value("the queue", () -> client.room(room().id()));
    }

    /** Starts the process of a new member, which waits for {@link Worker#begin}. All nodes must run. */
    Worker newWorker() throws IOException {
        String name = scenario.nextName("worker");
        Identity identity = admit(name, "read,call,serve");
        List<String> command = JavaCommand.of(
                TeamWorker.class,
                scenario.directory(name + ".seed").toString(),
                room().id().value(),
                eventFile().toString());
        urls().forEach(url -> command.add(url.toString()));
        Path log = scenario.logs().resolve(name + ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Worker worker = new Worker(identity.endpoint(), process, log);
        workers.add(worker);
        return worker;
    }

    Worker workerOf(TeamEvent event) {
        return workers.stream()
                .filter(worker -> worker.process().pid() == event.pid())
                .findFirst()
                .orElseThrow();
    }

    private Identity admit(String name, String rights) {
        Identity identity = Identity.create(scenario.directory(name + ".seed"));
        cluster.addMembers(owner, List.of(identity));
        Retries.change(
                "the invitation of " + name,
                "member-exists",
                () -> room().invite(
                                identity.endpoint(), Optional.of(new MemberName(name)), MemberRights.parse(rights)));
        return identity;
    }

    /** Closes the owner's client, which uploads checkpoints and segments too. It is the first one. */
    void closeQueue() {
        clients.remove(0).close();
    }

    private UnibusClient connect(Identity identity) {
        List<URI> urls = urls();
        UnibusClient client = UnibusClient.builder(urls.get(0))
                .alsoAsk(urls.get(1), urls.get(2))
                .identity(identity)
                .stateless()
                .drainOnClose(Duration.ZERO)
                .waitForNode(HangLimit.DURATION)
                .connect();
        clients.add(identity.equals(owner) ? 0 : clients.size(), client);
        return client;
    }

    /** Returns the nodes in an order that spreads the peers over them. */
    private List<URI> urls() {
        List<URI> urls = new ArrayList<>(cluster.urls());
        Collections.rotate(urls, clients.size() + workers.size());
        return urls;
    }

    private Path eventFile() {
        return scenario.directory("events.lines");
    }

    /** Returns the effects of all workers so far. Any thread may call it. */
    List<TeamEvent> events() {
        return TeamEvent.readAll(eventFile());
    }

    String logStream() {
        return "ROOM_" + room().id();
    }

    /** Returns the positions that the log has. All nodes must run. */
    StreamState log() {
        return Retries.value("the state of the log", () -> {
            try {
                Connection connection = ControlLogin.toHistory(cluster.node(1).nats(), cluster.key());
                try {
                    return connection
                            .jetStreamManagement()
                            .getStreamInfo(logStream())
                            .getStreamState();
                } finally {
                    connection.close();
                }
            } catch (IOException | JetStreamApiException e) {
                throw new SetbackException(e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        });
    }

    /** Returns the position of the newest checkpoint, or 0. */
    long newestCheckpoint() {
        String path = "/rooms/" + room().id() + "/checkpoints";
        byte[] answer = Retries.value(path, () -> cluster.node(1).client(owner).request("GET", path, new byte[0]));
        return JsonObject.parse(answer).strings("checkpoints").stream()
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('-'))))
                .max()
                .orElse(0);
    }

    /** Writes messages that make a cut, and in which no job ends. */
    void cut() {
        for (int i = 0; i < 2; i++) {
            assertThat(room().publish(MessageType.BYTES, new byte[HALF_A_CUT])).succeedsWithin(HangLimit.DURATION);
        }
    }

    /** Makes cuts until a condition holds, which may need checkpoints, trims or the freeing of files. */
    void cutUntil(String what, BooleanSupplier condition) {
        Await.until(what, HangLimit.DURATION, () -> {
            if (condition.getAsBoolean()) {
                return true;
            }
            cut();
            Await.pause(Duration.ofMillis(500));
            return false;
        });
    }

    /** Has all present frames trimmed, so that only the archive can show the jobs that have ended. */
    void trimAll() {
        long last = log().getLastSequence();
        cutUntil("the trim of position " + last, () -> log().getFirstSequence() > last);
    }

    /** Returns all files of the queue that the nodes have, or are being given. */
    List<StoredFile> files() {
        return Retries.value("the files", () -> room().files().listAll());
    }

    /** Waits until the files of the archive that the nodes have count exactly as much as those that the ledger lists. */
    void awaitOnlyListedFiles(JobQueue reader) {
        cutUntil("the nodes to have just the listed files of the archive", () -> {
            long stored = files().stream()
                    .filter(file -> file.name().equals(ARCHIVE_FILE))
                    .mapToLong(file -> ((file.size() + CHUNK_BYTES - 1) / CHUNK_BYTES + 1) * CHUNK_BYTES)
                    .sum();
            return stored > 0 && stored == Math.round(reader.stats().retention().archiveFullness() * ARCHIVE_BYTES);
        });
    }

    /** Ends all peers, also the owner's client. After {@link #openQueue}, the site can be used again. */
    void endPeers() {
        workers.forEach(Worker::kill);
        clients.forEach(UnibusClient::close);
        clients.clear();
    }

    @Override
    public void close() {
        endPeers();
    }
}
