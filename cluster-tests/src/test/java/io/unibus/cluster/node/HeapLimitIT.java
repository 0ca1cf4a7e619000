package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.store.RoomState;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.RoomRecord;
import io.unibus.testsupport.HangLimit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store with more records than fit into the memory of a node. */
final class HeapLimitIT {
    private static final int ROOMS = 100;
    private static final int MEMBERS = 5_000;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void nodeWithTooLittleMemoryEndsAndNamesASizeThatIsEnough() throws Exception {
        NodeProcess filled = node("256m").start();
        fill(filled.awaitReady().nats());
        filled.stop();

        scenario.expectError("do not fit into the memory");
        NodeProcess small = node("64m").start();
        assertThat(small.awaitExit(HangLimit.DURATION)).as(small.log()).isEqualTo(78);
        assertThat(small.log()).contains("the records of UNIBUS_rooms do not fit into the memory of this node");
        Matcher advice = Pattern.compile("UNIBUS_JAVA_OPTS=-Xmx([0-9]+)m").matcher(small.log());
        assertThat(advice.find()).as(small.log()).isTrue();
        assertThat(Integer.parseInt(advice.group(1))).isBetween(160, 384);

        NodeProcess large = node(advice.group(1) + "m").start();
        assertThat(large.awaitReady().store()).isEqualTo("kv");
        large.stop();
    }

    private NodeProcess.Builder node(String heap) {
        return scenario.aNode().with("--store", "kv").environment("UNIBUS_JAVA_OPTS", "-Xmx" + heap);
    }

    private void fill(String nats) throws Exception {
        Connection connection = ControlLogin.to(
                nats.replace("nats://", ""), scenario.directory("data").resolve("cluster.key"));
        try {
            KeyValue rooms = connection.keyValue(Bucket.ROOMS.bucketName());
            for (int i = 0; i < ROOMS; i++) {
                RoomId id = new RoomId("large-" + i);
                rooms.put(BucketKeys.room(id), record(id).toVerifiedJson());
            }
        } finally {
            connection.close();
        }
    }

    private RoomRecord record(RoomId id) {
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        List<Member> members = Stream.generate(() -> new Member(endpoint(), MemberRole.OWNER, now))
                .limit(MEMBERS)
                .toList();
        Room room = new Room(
                id,
                Subject.defaultFor(id),
                Epoch.FIRST,
                new RoomPolicy(false),
                members.get(0).endpoint(),
                false,
                now,
                now);
        return new RoomRecord(RoomState.of(room, 0, members), 1, List.of("filled"), Optional.empty());
    }

    private Endpoint endpoint() {
        byte[] key = new byte[32];
        random.nextBytes(key);
        return Endpoint.ofPublicKey(key);
    }
}
