package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.file.FileProgress;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.node.TestNode;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests files through a node that lies when it is told to. Alice owns each room, and Bob is a member. */
final class EvilFilesIT {
    private static final int CHUNK = FileReservation.PLAIN_BYTES;
    private static final String CHUNKS = "GET /rooms/.*/chunks/.*";
    private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();

    @SuppressWarnings("NullAway.Init")
    private static EvilNode node;

    private final UnibusClient clientOfBob = connect();
    private final BusRoom alice = connect().createRoom();
    private final RoomFiles bob = invite(clientOfBob);
    private final byte[] content = new byte[7 * CHUNK + 5];
    private final Path directory;

    EvilFilesIT(@TempDir Path directory) {
        this.directory = directory;
        new Random(1).nextBytes(content);
    }

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        TestNode honest = TestNode.start(data.resolve("data"), Map.of());
        OPENED.push(honest);
        node = EvilNode.before(honest);
        OPENED.push(node);
    }

    @AfterEach
    void repent() {
        node.repent();
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPENED.isEmpty()) {
            OPENED.pop().close();
        }
    }

    @Test
    @Threat("read a file's name, type or content")
    void nodeSeesNoPlaintext() throws IOException {
        StoredFile file = alice.files()
                .put("salaries.pdf", new ByteArrayInputStream("a secret sum".getBytes(StandardCharsets.UTF_8)));
        assertThat(bob.download(file.id(), directory)).hasContent("a secret sum");
        assertThat(Stream.of("salaries", "application/pdf", "a secret sum").filter(node.passed()::contains))
                .isEmpty();
    }

    @Test
    @Threat("change, swap, reorder, truncate or withhold chunks")
    void wrongChunksGiveAnErrorAndNoFile() throws IOException {
        String id = put("one");
        List<byte[]> own = chunksOf(id);
        byte[] flipped = own.get(2).clone();
        flipped[9] ^= 1;
        for (byte[] wrong : List.of(
                flipped, chunksOf(put("other")).get(2), own.get(3), Arrays.copyOf(own.get(2), 100), new byte[0])) {
            node.answer("GET .*/chunks/2", (request, truth) -> wrong);
            assertCode(() -> bob.download(id, directory), "file-damaged");
            assertThat(directory).isEmptyDirectory();
            try (InputStream in = bob.open(id)) {
                assertThatThrownBy(in::readAllBytes).hasMessageContaining("chunk 2");
                assertThatThrownBy(in::read).as("a read after the failure").hasMessageContaining("chunk 2");
            }
        }
    }

    /** Takes the minute for which a transfer asks again. */
    @Test
    void chunkThatNeverArrivesGivesAnErrorAndNoFile() {
        String id = put("one");
        node.answer("GET .*/chunks/2", (request, truth) -> {
            throw new IllegalStateException("the connection is closed without an answer");
        });

        assertThatThrownBy(() -> bob.download(id, directory))
                .isInstanceOf(UnreachableException.class)
                .hasMessageContaining("chunks/2");
        assertThat(directory.resolve("one")).doesNotExist();
        node.repent();
        assertThat(bob.download(id, directory)).hasBinaryContent(content);
    }

    @Test
    @Threat("encrypt other content with the file's key")
    void keyDoesNotSufficeToChangeAFile() throws Exception {
        byte[] key = stopUpload();
        String id = alice.files().put(resumable()).id();
        for (int number : List.of(0, 8)) { // content and index
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(key, "AES"),
                    new GCMParameterSpec(
                            128, ByteBuffer.allocate(12).putInt(8, number).array()));
            cipher.updateAAD(HexFormat.of().parseHex(id));
            byte[] forged = cipher.doFinal(new byte[number == 0 ? CHUNK : 8 * 32]);
            node.answer("GET .*/chunks/" + number, (request, truth) -> forged);
            assertThatThrownBy(() -> bob.download(id, directory))
                    .hasMessageContaining((number == 0 ? "chunk 0" : "index") + " has another hash");
        }
    }

    @Test
    @Threat({"show another file under an id", "send a file under another's file name"})
    void oneFileCannotStandForAnother() {
        String id = put("report");
        String other = bob.put(FileUpload.of("report", new byte[1])).id();
        assertCode(() -> bob.find("report"), "file-ambiguous");
        AtomicReference<byte[]> first = new AtomicReference<>();
        node.answer(
                "GET .*/files/\\w+",
                (request, truth) -> Objects.requireNonNullElse(first.compareAndExchange(null, truth), truth));
        assertThat(bob.find(other).size()).isEqualTo(1);
        assertCode(() -> bob.find(id), "file-damaged");
    }

    @Test
    void nameNeverGivesAnOlderVersionInPlaceOfADamagedOne() {
        String older = put("prices");
        String ofBob = bob.put(FileUpload.of("notes", new byte[1])).id();
        String newer = put("prices");
        String unknown = "0".repeat(32);
        node.answer(
                "GET /rooms/[^/]+/files",
                (request, truth) -> new String(truth, StandardCharsets.UTF_8)
                        .replace(newer, unknown)
                        .getBytes(StandardCharsets.UTF_8));

        assertCode(() -> bob.download("prices", directory), "file-ambiguous");
        assertThatThrownBy(() -> alice.files().delete("prices")).hasMessageContaining(unknown);
        assertThat(bob.list()).extracting(StoredFile::id).containsExactly(older, ofBob);
        assertThat(bob.find(older).name()).isEqualTo("prices");
        assertThat(bob.find("notes").id()).isEqualTo(ofBob);
        String again = put("prices");
        assertThat(bob.find("prices").id()).isEqualTo(again);
    }

    @Test
    @Threat("choose a directory or replace a file by its name")
    void namesStayInTheDirectory() {
        Map.of("../x", "_._x", "-", "_", ".bashrc", "_bashrc", "a\nb", "a_b").forEach((name, safe) -> {
            alice.files().put(FileUpload.of(name, new byte[0]));
            assertThat(bob.download(name, directory))
                    .isEqualTo(directory.resolve(safe))
                    .isEmptyFile();
            assertThatThrownBy(() -> bob.download(name, directory))
                    .hasCauseInstanceOf(FileAlreadyExistsException.class);
        });
    }

    @Test
    @Threat("fetch a file after a removal")
    void rekeysKeepFilesForMembersOnly() {
        String id = put("old");
        IntStream.range(0, 3).forEach(i -> alice.rekey());
        RoomFiles newcomer = invite(connect());
        assertThat(bob.download(id, directory)).hasBinaryContent(content);
        assertThat(alice.files().list()).hasSize(1);
        assertThat(newcomer.list()).isEmpty();
        assertCode(() -> newcomer.find(id), "file-unreadable");
        assertCode(() -> bob.delete(id), "file-sender-only");
        alice.remove(clientOfBob.endpoint());
        assertThatThrownBy(() -> bob.open(id)).isInstanceOf(ClientException.class);
    }

    @Test
    void nameKeepsItsLettersInAnyLocale() {
        Path saved = bob.download(put("Größe 1.pdf"), directory);
        assertThat(saved.toUri().getPath()).endsWith("/Größe 1.pdf");
        assertThat(bob.put(saved).name()).isEqualTo("Größe 1.pdf");
    }

    @Test
    void uploadReportsItsHashingAndDeletesOnlyOldJournals() throws IOException {
        stopUpload();
        Files.createFile(directory.resolve("other"));
        for (File file : directory.toFile().listFiles()) {
            assertThat(file.setLastModified(0)).isTrue();
        }
        List<String> reports = new ArrayList<>();
        alice.files().put(FileUpload.of("next", new byte[3]).journal(directory).progress(new FileProgress() {
            @Override
            public void hashed(long done, long total) {
                reports.add("hashed " + done);
            }

            @Override
            public void moved(long done, long total) {
                reports.add("moved " + done);
            }
        }));
        assertThat(reports).startsWith("hashed 3", "moved 3");
        assertThat(directory.toFile().list()).containsExactly("other");
    }

    @Test
    void transfersResume() throws IOException {
        stopUpload();
        String id = alice.files().put(resumable()).id();
        assertThatThrownBy(() -> bob.download(id, directory, EvilFilesIT::stopEarly))
                .isInstanceOf(CancellationException.class);
        assertThatThrownBy(() -> bob.download(id, directory, new FileProgress() {
                    @Override
                    public void hashed(long done, long total) {
                        Thread.currentThread().interrupt();
                    }

                    @Override
                    public void moved(long done, long total) {}
                }))
                .hasCauseInstanceOf(ClosedByInterruptException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(directory.resolve("large")).doesNotExist();
        assertThat(bob.download(id, directory)).hasBinaryContent(content);
        assertThat(directory.toFile().list()).containsExactly("large");
        assertThat(node.requests())
                .filteredOn(request -> request.endsWith("/chunks/0")
                        && request.contains(alice.id().value()))
                .hasSize(2);
    }

    @Test
    void changedSourceGetsAnotherKeyOrNoFile() throws IOException {
        byte[] key = stopUpload();
        content[6 * CHUNK]++;
        assertThat(stopUpload()).isNotEqualTo(key);
        assertThat(node.writes()).anyMatch(request -> request.startsWith("DELETE /rooms/" + alice.id()));
        assertCode(
                () -> alice.files().put(resumable().progress((done, total) -> content[7 * CHUNK]++)), "file-changed");
        assertThat(bob.list()).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    private FileUpload resumable() {
        return FileUpload.of("large", content).journal(directory);
    }

    /** Stops an upload after its first chunk, and returns its key, which ends the journal. */
    private byte[] stopUpload() throws IOException {
        assertThatThrownBy(() -> alice.files().put(resumable().progress(EvilFilesIT::stopEarly)))
                .isInstanceOf(CancellationException.class);
        try (Stream<Path> files = Files.list(directory)) {
            byte[] journal = Files.readAllBytes(files.findFirst().orElseThrow());
            return Arrays.copyOfRange(journal, journal.length - 32, journal.length);
        }
    }

    private static void stopEarly(long done, long total) {
        if (done > 0 && done < total) {
            throw new CancellationException();
        }
    }

    private List<byte[]> chunksOf(String id) throws IOException {
        Map<String, byte[]> seen = new ConcurrentSkipListMap<>();
        node.answer(CHUNKS, (request, truth) -> seen.computeIfAbsent(request.getPath(), first -> truth));
        try (InputStream in = bob.open(id)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
        }
        node.repent();
        return List.copyOf(seen.values());
    }

    private String put(String name) {
        return alice.files().put(FileUpload.of(name, content)).id();
    }

    private RoomFiles invite(UnibusClient guest) {
        alice.invite(guest.endpoint());
        return guest.room(alice.id()).files();
    }

    private static UnibusClient connect() {
        UnibusClient client = UnibusClient.builder(node.http())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect();
        OPENED.push(client);
        return client;
    }

    private static void assertCode(Runnable action, String code) {
        assertThatThrownBy(action::run).isInstanceOf(ProblemException.class).hasMessageEndingWith("(" + code + ")");
    }
}
