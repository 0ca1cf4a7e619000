package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.UnibusClient;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Files that each peer puts and the next one reads. A file stays whole until it is deleted, and then stays away. */
final class FileTraffic implements PeerTraffic {

    private static final int TWO_CHUNKS = 260 << 10;

    /** A file takes eight requests, and must leave two processors time for the other work. */
    private static final Duration PAUSE = Duration.ofMillis(1_500);

    /** The time without an answer after which the library gives up. Recovery from congestion may take longer. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<BusRoom> rooms;
    private final Map<String, String> kept = new ConcurrentHashMap<>();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    /** The names of the files whose upload or deletion has an unknown outcome. */
    private final Set<String> unsure = ConcurrentHashMap.newKeySet();

    private volatile int padding = TWO_CHUNKS;

    FileTraffic(List<BusRoom> rooms) {
        this.rooms = rooms;
    }

    @Override
    public void attempt(int peer, String text) {
        long begin = System.nanoTime();
        try {
            pass(peer, text);
        } catch (ClientException | UncheckedIOException e) {
            boolean isOnSlowLinks = padding == 0;
            if (isOnSlowLinks && System.nanoTime() - begin >= PATIENCE.toNanos()) {
                throw new SetbackException("file " + text, e);
            }
            throw e;
        }
    }

    private void pass(int peer, String text) {
        RoomFiles files = rooms.get(peer).files();
        boolean stays = text.hashCode() % 4 == 0;
        unsure.add(text);
        String id = files.put(
                        FileUpload.of(text, (" ".repeat(stays ? padding : 0) + text).getBytes(StandardCharsets.UTF_8)))
                .id();
        unsure.remove(text);
        kept.put(id, text);
        assertThat(read(rooms.get((peer + 1) % rooms.size()).files(), id)).isEqualTo(text);
        if (!stays) {
            kept.remove(id);
            unsure.add(text);
            files.delete(id);
            unsure.remove(text);
            deleted.add(id);
        }
    }

    @Override
    public Duration pause() {
        return PAUSE;
    }

    @Override
    public void setSmall(boolean isSmall) {
        padding = isSmall ? 0 : TWO_CHUNKS;
    }

    private static String read(RoomFiles files, String id) {
        try (InputStream in = files.open(id)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String judge(UnibusClient latecomer) {
        judgeRestored(latecomer);
        return kept.size() + " files kept and " + deleted.size() + " deleted";
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        RoomFiles files = reader.room(rooms.get(0).id()).files();
        assertThat(files.list())
                .filteredOn(file -> !unsure.contains(file.name()))
                .map(StoredFile::id)
                .containsExactlyInAnyOrderElementsOf(kept.keySet());
        kept.forEach((id, text) -> assertThat(read(files, id)).isEqualTo(text));
    }
}
