package io.unibus.streams.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.ProblemException;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.streams.history.queue.TestQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** The routes for files as one caller uses them in one room. Chunks and descriptors are made up: a node reads neither. */
record TestFiles(ControlPlaneClient client, RoomId room) {
    static final Optional<Duration> WEEK = Optional.of(Duration.ofDays(7));
    static final Optional<Duration> HELD = Optional.empty();
    static final SealedDescriptor DESCRIPTOR = SealedDescriptor.of(new byte[] {1, 2, 3});

    static FileId id(int number) {
        return new FileId("%032x".formatted(number));
    }

    static byte[] chunk(int file, int index) {
        return TestQueue.bytes(file * 1_000L + index, FileReservation.CHUNK_BYTES);
    }

    static void assertRefused(String code, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem -> assertThat(problem.code()).isEqualTo(code));
    }

    byte[] send(String method, String path, byte[] body) {
        return client.request(method, "/rooms/" + room + "/files" + path, body);
    }

    FileStatus reserve(int file, int chunks, Optional<Duration> keep) {
        return reserve(file, new FileReservation((long) chunks * FileReservation.CHUNK_BYTES, chunks, keep));
    }

    /** Reserves what a client would for some full chunks: these, and one more with their hashes and a tag. */
    FileStatus reserveWithIndex(int file, int chunks, Optional<Duration> keep) {
        return reserve(file, new FileReservation(chunks * (FileReservation.CHUNK_BYTES + 32L) + 16, chunks + 1, keep));
    }

    private FileStatus reserve(int file, FileReservation wanted) {
        return FileStatus.fromJson(
                JsonObject.parse(send("PUT", "/" + id(file), JsonWriter.object(wanted::writeFields))));
    }

    void write(int file, int index) {
        send("PUT", "/" + id(file) + "/chunks/" + index, chunk(file, index));
    }

    void complete(int file) {
        send("POST", "/" + id(file) + "/complete", JsonWriter.object(DESCRIPTOR::writeFields));
    }

    void put(int file, int chunks, Optional<Duration> keep) {
        reserve(file, chunks, keep);
        IntStream.range(0, chunks).forEach(index -> write(file, index));
        complete(file);
    }

    void attach(int file, long position) {
        send("POST", "/" + id(file) + "/attach", JsonWriter.object(json -> json.field("position", position)));
    }

    byte[] read(int file, int index) {
        return send("GET", "/" + id(file) + "/chunks/" + index, new byte[0]);
    }

    FileStatus status(int file) {
        return FileStatus.fromJson(JsonObject.parse(send("GET", "/" + id(file), new byte[0])));
    }

    FilePage list(String query) {
        return FilePage.fromJson(JsonObject.parse(send("GET", query, new byte[0])));
    }

    void delete(int file) {
        send("DELETE", "/" + id(file), new byte[0]);
    }

    void assertWhole(int file) {
        FileStatus status = status(file);
        assertThat(status.descriptor()).contains(DESCRIPTOR);
        for (int index = 0; index < status.reservation().chunks(); index++) {
            assertThat(read(file, index)).isEqualTo(chunk(file, index));
        }
    }
}
