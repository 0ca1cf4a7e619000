package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.embeddednats.ClusterConfig;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.shared.ShardStreams;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.streams.jetstream.MessageQuery;
import io.unibus.streams.jetstream.StreamStatus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.ReservedPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an old state of a stream is not taken for the present one. The test answers in the place of JetStream. */
final class StaleAnswersIT {
    private static final RoomId ROOM = new RoomId("a");
    private static final String LEADER =
            "{'leader':'a','replicas':[{'name':'b','active':9000000000},{'name':'c','active':5}]}";

    private static NatsServer server;
    private static Connection connection;

    private final JetStreamHistory streams = new JetStreamHistory(() -> connection, System::nanoTime);
    private final JetStreamClient client = new JetStreamClient(() -> connection, System::nanoTime);
    private Dispatcher replicas;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        HostPort routes = new HostPort("127.0.0.1", ReservedPorts.next());
        ServerConfig config = ServerConfig.builder("a")
                .clients(new HostPort("127.0.0.1", 0))
                .cluster(new ClusterConfig("test", routes, List.of(routes), Optional.empty()))
                .build();
        server = NatsServer.builder(NatsBinary.bundled().installInto(directory.resolve("bin")), config, directory)
                .build();
        server.start(HangLimit.DURATION);
        connection = Nats.connect(Options.builder()
                .server("nats://" + server.clientAddress())
                .connectionTimeout(HangLimit.DURATION)
                .build());
    }

    @BeforeEach
    void listen() {
        replicas = connection.createDispatcher();
    }

    @AfterEach
    void stopAnswering() {
        connection.closeDispatcher(replicas);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        connection.close();
        server.close();
    }

    /** The answers are those of a replica without a leader, of a follower, of a leader that has not applied its log, and of a leader that was cut off. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'replicas':[{'name':'a'},{'name':'b'},{'name':'c'}]}",
                "{'leader':'a','replicas':[{'name':'a','active':5},{'name':'c'}]}",
                "{'leader':'b','raft_group':'g','replicas':[{'name':'a','active':5},{'name':'c','active':5}]}",
                "{'leader':'b','replicas':[{'name':'a','active':4100000000},{'name':'c','active':4200000000}]}"
            })
    void historiesAndQueuesEndWhereTheLeaderSays(String stale) {
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> {
            answer(request, info(stale, 3));
            answer(request, info(LEADER, 7));
        });

        assertThat(streams.range(ROOM, HangLimit.DURATION)).isEqualTo(new HistoryRange(1, 7));
        assertThat(streams.queue(ROOM, () -> HangLimit.DURATION).log().range()).isEqualTo(new HistoryRange(1, 7));
        assertThat(new ShardStreams(() -> connection, System::nanoTime)
                        .lastSequence(0, Deadline.in(HangLimit.DURATION, System::nanoTime)))
                .isEqualTo(7);
        assertThatThrownBy(() -> client.probeStatus("ANY", HangLimit.DURATION)).hasMessage("it has no leader");
    }

    @Test
    void messageCountsOnlyBesideTheStateOfACurrentLeader() {
        List<String> states = List.of(
                info("{'leader':'b','replicas':[{'name':'a','active':4100000000},{'name':'c'}]}", 3),
                "{'error':{'err_code':10059}}",
                info(LEADER, 7));
        AtomicInteger asked = new AtomicInteger();
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> answer(request, states.get(asked.getAndIncrement())));
        replicas.subscribe("$JS.API.STREAM.MSG.GET.*", request -> answer(request, "{'message':{'seq':" + asked + "}}"));

        assertThat(client.getFromLeader("ANY", MessageQuery.lastOf("a"), HangLimit.DURATION)
                        .orElseThrow()
                        .sequence())
                .isEqualTo(3);
    }

    @Test
    void answerStillCountsAfterItsRequestWasSentAgain() {
        List<Message> copies = new ArrayList<>();
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> {
            copies.add(request);
            if (copies.size() == 2) {
                answer(copies.get(0), info(LEADER, 7));
            }
        });

        assertThat(streams.range(ROOM, HangLimit.DURATION).last()).isEqualTo(7);
    }

    @Test
    void damagedLeaderIsBelievedOnlyWithoutAWholeReplica() {
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> answer(request, info(LEADER, 7)));
        ToldDamage damage = new ToldDamage();
        JetStreamHistory wary = new JetStreamHistory(() -> connection, damage, System::nanoTime);

        damage.nodes.add("b");
        assertThat(wary.range(ROOM, HangLimit.DURATION).last()).isEqualTo(7);
        damage.nodes.add("a");
        assertThatThrownBy(() -> wary.range(ROOM, HangLimit.DURATION))
                .hasMessageContaining("the damaged replica on a leads");
        damage.lose(BusSubjects.historyStream(ROOM), 2, 2);
        assertThat(wary.range(ROOM, HangLimit.DURATION).last()).isEqualTo(7);
    }

    @Test
    void confirmedListHasEveryAcknowledgedKey() {
        AtomicInteger last = new AtomicInteger(4);
        replicas.subscribe("_CHUNKS.>", barrier -> answer(barrier, "{'seq':7}"));
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> answer(request, info(LEADER, last.incrementAndGet())));
        List<String> keys = new ArrayList<>();

        assertThat(new KeyedStream(client, "CHUNKS", "_CHUNKS.", () -> HangLimit.DURATION)
                        .list(">", Freshness.CONFIRMED, keys::add))
                .isEqualTo(7);
        assertThat(keys).containsExactly("7");
    }

    @Test
    void valueOfAStreamThatIsNotOpenYetIsNotTakenForAbsent() {
        AtomicInteger asked = new AtomicInteger();
        replicas.subscribe(
                "$JS.API.STREAM.MSG.GET.*",
                request -> answer(
                        request,
                        asked.incrementAndGet() == 1
                                ? "{'error':{'err_code':10059}}"
                                : "{'message':{'seq':1,'data':'Bw=='}}"));

        assertThat(new KeyedStream(client, "CHUNKS", "_CHUNKS.", () -> HangLimit.DURATION)
                        .find("a")
                        .orElseThrow())
                .containsExactly(7);
    }

    @Test
    void onlyReplicasThatAreOnlineCountAsBehind() {
        String cluster =
                "{'leader':'a','replicas':[{'name':'b','lag':4,'active':5},{'name':'c','offline':true},{'name':'d','current':true,'active':5}]}";
        replicas.subscribe("$JS.API.STREAM.INFO.*", request -> answer(request, info(cluster, 7)));

        assertThat(client.status("ANY", HangLimit.DURATION).behind()).containsExactly(new StreamStatus.Lag("b", 4));
    }

    private static String info(String cluster, int last) {
        return "{'ts':'2026-01-01T00:00:00Z','cluster':%s,'state':{'messages':1,'first_seq':1,'last_seq':%d,'subjects':{'_CHUNKS.%d':1}}}"
                .formatted(cluster, last, last);
    }

    private static void answer(Message request, String json) {
        connection.publish(request.getReplyTo(), json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
