package io.unibus.client.call;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time how the windows of calls follow the line. Alice downloads from Bob. */
final class CallWindowsTest {
    private static final int PART_BYTES = 128 << 10;
    private static final int PARTS_IN_MIB = 8;

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedTime time = world.time;
    private final SimulatedThreads threads = time.useThreads();
    private final SimulatedRoom room = world.addRoom(new RoomPolicy(true));
    private final SimulatedPeer alice = world.alice;
    private int sentParts;

    private final class Download {
        final OutgoingCall call = alice.in(room).stream("download", "");
        int parts;

        /** Reads further parts, each of which must be the next, and returns the time that it took. */
        Duration read(int mib) {
            long begin = time.nanos();
            for (int end = parts + mib * PARTS_IN_MIB; parts < end; parts++) {
                assertThat(ByteBuffer.wrap(call.next().orElseThrow().bytes()).getInt())
                        .isEqualTo(parts);
            }
            return Duration.ofNanos(time.nanos() - begin);
        }

        void readAside(int mib) {
            alice.process().executor(ClientRuntime.Work.CALLS).execute(() -> read(mib));
        }
    }

    @BeforeEach
    void start() {
        world.start(world.peers);
        var unused = world.bob.in(room).serve("echo", call -> call.reply(call.text()));
        unused = world.bob.in(room).serve("download", call -> {
            for (int part = 0; part < Integer.MAX_VALUE; part++, sentParts++) {
                call.send(
                        MessageType.BYTES,
                        ByteBuffer.allocate(PART_BYTES).putInt(part).array());
            }
        });
    }

    @AfterEach
    void close() {
        try (threads) {
            assertThat(world.peers).flatMap(peer -> peer.faults).isEmpty();
        }
    }

    private List<Download> downloads(int count) {
        return Stream.generate(Download::new).limit(count).toList();
    }

    @Test
    void aLongLineCarriesSeveralUsualWindowsInARoundTrip() {
        Download download = new Download();
        download.read(1);
        alice.network.latency = ofMillis(500); // so it must forget the short round trip too
        download.read(24);

        assertThat(download.read(16)).isLessThan(ofSeconds(4));
    }

    @Test
    void downloadsShareASlowLineAndLeaveItFreeForAnEcho() {
        alice.network.bytesPerSecond = 1 << 20;
        alice.network.latency = ofMillis(10);
        List<Download> downloads = downloads(16);
        downloads.forEach(download -> download.readAside(1));
        long end = time.nanos() + ofSeconds(17).toNanos();

        while (time.nanos() < end) {
            long begin = time.nanos();
            assertThat(alice.in(room).request("echo", "hi").text()).isEqualTo("hi");
            assertThat(Duration.ofNanos(time.nanos() - begin)).isLessThan(ofSeconds(1));
        }

        assertThat(downloads).allSatisfy(download -> assertThat(download.parts).isEqualTo(PARTS_IN_MIB));
    }

    @Test
    void readersThatStallWithGrownWindowsHoldABoundedAmountAndGoOn() {
        alice.network.latency = ofMillis(50);
        List<Download> downloads = downloads(10);
        downloads.forEach(download -> download.readAside(8));
        time.pass(Duration.ofMinutes(1));

        int unreadMib = sentParts / PARTS_IN_MIB - 10 * 8;
        assertThat(unreadMib).isBetween(10 + 1, 10 + 32 + 10);
        downloads.subList(1, 10).forEach(download -> download.call.cancel());
        downloads.get(0).read(12);
        assertThat(downloads.get(0).read(12))
                .as("with the budget of the cancelled calls")
                .isLessThan(ofMillis(500));
    }

    @Test
    void aLostPartIsRepeatedWhileItsReaderStillTakesEarlierOnes() {
        Download slow = new Download();
        time.pass(ofSeconds(1));
        alice.network.deliveryLoss = 1;
        var unused = slow.call.next();
        time.pass(ofMillis(200));
        alice.network.deliveryLoss = 0;
        for (slow.parts = 1; slow.parts < PARTS_IN_MIB; slow.parts++) {
            unused = slow.call.next();
            time.pass(ofMillis(200));
        }

        assertThat(slow.read(1)).isLessThan(ofMillis(100));
    }

    @Test
    void lostFramesStopNoDownloadThatWaitsForItsTurn() {
        alice.network.bytesPerSecond = 1 << 20;
        List<Download> downloads = downloads(4);
        time.pass(ofMillis(200));
        world.peers.forEach(peer -> peer.network.deliveryLoss = 0.1);
        downloads.forEach(download -> download.readAside(3));

        assertThat(time.passUntil(() -> downloads.stream().allMatch(it -> it.parts == 3 * PARTS_IN_MIB), ofSeconds(60)))
                .isTrue();
    }
}
