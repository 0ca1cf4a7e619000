package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.jetstream.Creation;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.streams.jetstream.LeaderMessage;
import io.unibus.streams.jetstream.MessageQuery;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamRetry;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each kind of read on real servers, beside a leader that was cut off and beside a replica that has lost its messages. */
final class DeposedLeaderIT {
    private static final String STREAM = "VALUES";
    private static final Duration ATTEMPT = Duration.ofMillis(400);

    private RelayedServers servers;

    @BeforeEach
    void prepare(@TempDir Path directory) {
        servers = new RelayedServers(directory);
    }

    @AfterEach
    void stop() throws Exception {
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void leaderOfAMinorityGivesNoOldValueAndNoOldEnd(int count) throws Exception {
        int leader = startWithValue(count);
        JetStreamClient minority = clientOf(leader);
        JetStreamClient majority = clientOf((leader + 2) % count);
        assertReads(minority, 1);

        servers.cutOff(count == 3 ? Set.of(leader) : Set.of(leader, (leader + 1) % count));
        put(majority, 2);

        assertRefuses(minority);
        assertReads(majority, 2);
        servers.cutOff(Set.of());
        assertReads(minority, 2);
    }

    @Test
    void emptiedReplicaHidesNothing() throws Exception {
        int emptied = startWithValue(3);
        servers.stop(emptied);
        Path home = servers.home(emptied);
        Files.move(home.resolve("jetstream/$G/streams/" + STREAM), home.resolve("aside"));
        servers.cutOff(Set.of(emptied));
        servers.start(emptied);
        JetStreamClient client = clientOf(emptied);

        assertRefuses(client);
        servers.cutOff(Set.of());
        assertReads(client, 1);
    }

    /** Returns the server that leads the stream. */
    private int startWithValue(int count) throws Exception {
        servers.startAll(count);
        JetStreamClient client = clientOf(0);
        Polling.everyMillis(50)
                .await("the stream", () -> answerOf(() -> values(client).create(count)) == Creation.EXISTS);
        put(client, 1);
        return Integer.parseInt(
                answerOf(() -> client.status(STREAM, ATTEMPT)).leader().substring(1));
    }

    private static void put(JetStreamClient client, int value) {
        answerOf(() -> {
            values(client).put(Map.of("key", new byte[] {(byte) value}));
            return true;
        });
    }

    private static void assertRefuses(JetStreamClient client) {
        assertThatThrownBy(() -> head(client)).isInstanceOf(StreamUnavailableException.class);
        assertThatThrownBy(() -> client.status(STREAM, ATTEMPT)).isInstanceOf(StreamUnavailableException.class);
        assertThatThrownBy(() -> confirmed(client)).isInstanceOf(StreamUnavailableException.class);
    }

    /** Checks the first answer to each read. */
    private static void assertReads(JetStreamClient client, int value) {
        LeaderMessage head = answerOf(() -> head(client)).orElseThrow();
        assertThat(head.data()).containsExactly(value);
        assertThat(answerOf(() -> client.status(STREAM, ATTEMPT)).last()).isGreaterThanOrEqualTo(head.sequence());
        assertThat(answerOf(() -> confirmed(client)))
                .hasEntrySatisfying("key", found -> assertThat(found.data()).containsExactly(value));
    }

    private static Optional<LeaderMessage> head(JetStreamClient client) {
        return client.getFromLeader(STREAM, MessageQuery.lastOf("values.key"), ATTEMPT);
    }

    private static Map<String, StreamRecord> confirmed(JetStreamClient client) {
        return values(client).get(List.of("key"), Freshness.CONFIRMED).orElseThrow();
    }

    private static KeyedStream values(JetStreamClient client) {
        return new KeyedStream(client, STREAM, "values.", () -> ATTEMPT);
    }

    private static <T> T answerOf(Supplier<T> request) {
        return StreamRetry.until(Deadline.in(HangLimit.DURATION, System::nanoTime), request);
    }

    private JetStreamClient clientOf(int server) throws Exception {
        Connection connection = servers.connect(server);
        return new JetStreamClient(() -> connection, System::nanoTime);
    }
}
