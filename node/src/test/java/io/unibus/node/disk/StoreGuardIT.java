package io.unibus.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.PurgeOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.StopRecord;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.streams.history.BadDiskServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Harms the files that a real server has written. Each test puts them back. */
@SuppressWarnings("NullAway.Init") // set before all tests
final class StoreGuardIT {
    private static final String SMALL = "ROOM_small";
    private static final String LARGE = "ROOM_large";
    private static Path dataDir;

    private final Map<Path, byte[]> originals = new HashMap<>();

    @BeforeAll
    static void write(@TempDir Path directory) throws Exception {
        dataDir = directory;
        BadDiskServer server = new BadDiskServer(directory);
        server.start();
        JetStreamManagement streams = server.connection().jetStreamManagement();
        JetStream writer = server.connection().jetStream();
        streams.addStream(stream(SMALL).build());
        streams.addStream(stream(LARGE).maxBytes(120_000).build()); // has blocks of 32 KB
        streams.addStream(stream("ROOM_purged").build());
        streams.addStream(stream("ROOM_unused").firstSequence(1_000).build());
        streams.addStream(stream("KV_keys").maxMessagesPerSubject(1).build());
        for (int number = 1; number <= 200; number++) {
            writer.publish(LARGE + ".x", new byte[1_000]);
            writer.publish("KV_keys." + number % 7, new byte[number]);
            if (number <= 4) {
                writer.publish(SMALL + ".x", number % 2 == 0 ? new Headers().put("A", "b") : null, new byte[number]);
                writer.publish("ROOM_purged.x", new byte[1]);
            }
        }
        streams.purgeStream("ROOM_purged");
        streams.purgeStream("KV_keys", PurgeOptions.subject("KV_keys.4"));
        server.stop();
        Files.move(directory.resolve("store"), store());
        StopRecord.write(store(), true);
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name + ".*");
    }

    @AfterEach
    void putBack() throws IOException {
        for (Map.Entry<Path, byte[]> file : originals.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        Files.deleteIfExists(store().resolve("damage.json"));
        StopRecord.write(store(), true);
    }

    @Test
    void trimsPurgesAndOverwrittenKeysAreNoDamage() throws Exception {
        assertThat(blocksOf(LARGE)).hasSizeGreaterThan(3).doesNotContain(file(LARGE, "msgs/1.blk"));
        assertThat(check()).isEmpty();
        StopRecord.delete(store());
        assertThat(check()).isEmpty();
    }

    @Test
    void flipIsFoundInEveryByteThatTheServerProtects() throws Exception {
        Path block = file(SMALL, "msgs/1.blk");
        byte[] whole = remember(block);
        ByteBuffer records = ByteBuffer.wrap(whole).order(ByteOrder.LITTLE_ENDIAN);
        long sequence = 1;
        for (int start = 0; start < whole.length; start += records.getInt(start) & Integer.MAX_VALUE, sequence++) {
            int subjectEnd = 22 + records.getShort(start + 20);
            for (int at = 0; at < (records.getInt(start) & Integer.MAX_VALUE); at++) {
                if (at == 20 || (at == subjectEnd && records.getInt(start) < 0)) {
                    continue; // no checksum covers the lengths of the subject and the headers
                }
                byte[] flipped = whole.clone();
                flipped[start + at] ^= (byte) (1 << (at % Byte.SIZE));
                Files.write(block, flipped);

                FileFault found = onlyFaultOf(SMALL);
                assertThat(sequence).as("byte %d: %s", at, found).isBetween(found.first(), found.last());
                if (at < 12) { // the server would cut the block off at its start
                    StoreGuard guard = guard();
                    guard.checkBeforeStart();
                    assertThat(guard.damage().find(SMALL)).as("byte %d", at).isPresent();
                    Files.delete(store().resolve("damage.json"));
                }
            }
        }
        assertThat(sequence).isEqualTo(5);
    }

    @Test
    void subjectThatHasGrownIntoItsValueIsFoundBeforeTheStart() throws Exception {
        flip(file("KV_keys", "msgs/1.blk"), 20 + 22 + "KV_keys.1".length() + 1 + 8, 2);
        StoreGuard guard = guard();

        guard.checkBeforeStart();

        assertThat(guard.damage().find("KV_keys").orElseThrow().summary().text())
                .contains("block 1");
    }

    @Test
    void everyCutOfTheLastBlockIsFoundAlsoAfterAKill() throws Exception {
        Path block = file(SMALL, "msgs/1.blk");
        byte[] whole = remember(block);
        for (int round = 0; round < 2; round++) {
            for (int length = 0; length < whole.length; length++) {
                Files.write(block, Arrays.copyOf(whole, length));
                assertThat(onlyFaultOf(SMALL).last()).isEqualTo(4);
            }
            StopRecord.delete(store());
        }
    }

    @Test
    void unfinishedWriteIsNoDamage() throws Exception {
        Path block = file(SMALL, "msgs/1.blk");
        byte[] whole = remember(block);
        for (int length = 1; length < 40; length++) {
            byte[] torn = Arrays.copyOf(whole, whole.length + length);
            Files.write(block, torn); // zeros, as after a power cut
            assertThat(check()).isEmpty();
            System.arraycopy(whole, 0, torn, whole.length, length);
            Files.write(block, torn);
            assertThat(check()).isEmpty();
        }
    }

    @Test
    void eachDeletedBlockIsFoundBeforeTheStart() throws Exception {
        for (Path block : blocksOf(LARGE)) {
            long first = ByteBuffer.wrap(remember(block))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .getLong(4);
            Files.delete(block);
            StoreGuard guard = guard();
            guard.checkBeforeStart();

            FileFault found = guard.damage().find(LARGE).orElseThrow().summary();
            assertThat(found.text()).endsWith(" is gone");
            assertThat(found.first()).isGreaterThanOrEqualTo(first);
            assertThat(found.last()).isBetween(found.first(), first + 31);
            putBack();
        }
    }

    @Test
    void blockThatAnOlderReleaseHasTrimmedIsNoDamage() throws Exception {
        Path oldest = blocksOf(LARGE).get(0);
        remember(oldest);
        Files.delete(oldest);
        Path newest = blocksOf(LARGE).get(blocksOf(LARGE).size() - 1);
        Files.write(newest, Arrays.copyOf(remember(newest), (int) Files.size(newest) + 1));

        assertThat(check()).isEmpty();
    }

    @Test
    void blockThatVanishedUnderTheServerIsFoundAfterItsStop() throws Exception {
        Path oldest = blocksOf(LARGE).get(0);
        remember(oldest);
        Files.delete(oldest);
        StopRecord.write(store(), true);
        flip(file(SMALL, "msgs/index.db"), 5);

        assertThat(onlyFaultOf(LARGE).text()).endsWith(" is gone");
    }

    @Test
    void remainsOfADeletedRaftGroupAreNoDamage() throws Exception {
        Path remains = Files.createDirectories(store().resolve("jetstream/SYS/_js_/.S-R3F-gone/msgs"));
        Files.copy(file(SMALL, "msgs/1.blk"), remains.resolve("1.blk"));

        assertThat(check()).isEmpty();
    }

    @Test
    void damageOutlastsARestartAndOnlyNewDamageEndsItsAcceptance() throws Exception {
        List<Path> blocks = blocksOf(LARGE);
        flip(blocks.get(1), 100);
        flip(file(SMALL, "meta.inf"), 5);
        StoreGuard first = guard();
        first.checkBeforeStart();
        assertThat(first.damage().entries()).extracting(DamageEntry::stream).containsExactly(SMALL);
        first.found(LARGE, guard().checkStopped(ReadListener.NONE).get(0).faults());
        first.damage().change(LARGE, Phase.ACCEPTED);

        assertThat(check()).extracting(DamageEntry::phase).containsExactly(Phase.ACCEPTED, Phase.DAMAGED);
        flip(blocks.get(1), 5_000);
        assertThat(check()).extracting(DamageEntry::phase).containsExactly(Phase.DAMAGED, Phase.DAMAGED);
    }

    @Test
    void onlyNewDamageCountsAsAFinding() throws Exception {
        flip(file(SMALL, "meta.inf"), 5);
        StoreGuard guard = guard();
        guard.checkBeforeStart();
        guard.checkBeforeStart();
        assertThat(guard.findings()).isOne();

        guard.found(LARGE, List.of(new FileFault("block 2 was cut", 100, 110)));
        assertThat(guard.findings()).isEqualTo(2);
    }

    @Test
    void serverGoesOnAfterItsBadRecordsAreTakenOut(@TempDir Path directory) throws Exception {
        BadDiskServer server = new BadDiskServer(directory);
        server.start();
        server.connection()
                .jetStreamManagement()
                .addStream(stream(SMALL).maxMessages(5).build());
        for (int number = 1; number <= 5; number++) {
            server.connection().jetStream().publish(SMALL + ".x", new byte[20]);
        }
        server.stop();
        server.flip(SMALL, 2);
        server.flip(SMALL, 5);
        Files.createSymbolicLink(directory.resolve("jetstream"), directory.resolve("store"));

        StoreGuard guard = new StoreGuard(directory, InstantSource.system());
        guard.found(
                SMALL,
                new StoreGuard(directory, InstantSource.system())
                        .checkStopped(ReadListener.NONE)
                        .get(0)
                        .faults());
        guard.beforeStart();

        server.start();
        try {
            JetStreamManagement streams = server.connection().jetStreamManagement();
            assertThat(streams.getStreamInfo(SMALL).getStreamState().getMsgCount())
                    .isEqualTo(3);
            for (int number = 6; number <= 9; number++) {
                assertThat(server.connection()
                                .jetStream()
                                .publish(SMALL + ".x", new byte[20])
                                .getSeqno())
                        .isEqualTo(number);
            }
            assertThat(streams.getFirstMessage(SMALL, SMALL + ".x").getSeq()).isEqualTo(4);
        } finally {
            server.stop();
        }
        assertThat(directory.resolve("store/damaged/" + SMALL)).isDirectoryRecursivelyContaining("glob:**/1.blk");
    }

    private static Path store() {
        return dataDir.resolve("jetstream");
    }

    private static Path file(String stream, String name) {
        return store().resolve("jetstream/$G/streams").resolve(stream).resolve(name);
    }

    private static List<Path> blocksOf(String stream) {
        List<Path> blocks = new ArrayList<>();
        for (int number = 1; number < 20; number++) {
            blocks.add(file(stream, "msgs/" + number + ".blk"));
        }
        blocks.removeIf(Files::notExists);
        return blocks;
    }

    private byte[] remember(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        originals.putIfAbsent(file, bytes.clone());
        return bytes;
    }

    private void flip(Path file, int at) throws IOException {
        flip(file, at, 1);
    }

    private void flip(Path file, int at, int mask) throws IOException {
        byte[] bytes = remember(file);
        bytes[at] ^= (byte) mask;
        Files.write(file, bytes);
    }

    private static StoreGuard guard() {
        return new StoreGuard(dataDir, InstantSource.system());
    }

    private static List<DamageEntry> check() throws IOException, InterruptedException {
        return guard().checkStopped(ReadListener.NONE);
    }

    private static FileFault onlyFaultOf(String stream) throws IOException, InterruptedException {
        List<DamageEntry> found = check();
        assertThat(found).extracting(DamageEntry::stream).containsExactly(stream);
        return found.get(0).summary();
    }
}
