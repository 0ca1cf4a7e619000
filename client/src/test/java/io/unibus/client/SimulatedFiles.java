package io.unibus.client;

import io.unibus.client.FakeRoutes.Answer;
import io.unibus.client.FakeRoutes.Request;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.internal.file.ChunkRange;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The stored files of a queue at the simulated node. It frees only those that are deleted. */
public final class SimulatedFiles {
    private record File(FileStatus status, Map<Integer, byte[]> chunks) {}

    private final SimulatedTime time;
    private Map<String, File> files = new TreeMap<>();
    private Map<String, File> copied = Map.of();

    /** The node's limit, of which new jobs leave a quarter free. */
    public long maxBytes = Long.MAX_VALUE;

    /** True while each request fails for now. */
    public boolean isUnavailable;

    int chunkReads;

    SimulatedFiles(SimulatedTime time) {
        this.time = time;
    }

    public int count() {
        return files.size();
    }

    public long bytes() {
        return files.values().stream()
                .mapToLong(file -> bytesOf(file.status().reservation()))
                .sum();
    }

    private static long bytesOf(FileReservation file) {
        return (long) file.chunks() * FileReservation.PLAIN_BYTES;
    }

    /** Keeps only some files, as a node does with those of the newest checkpoint. */
    public void retain(Collection<String> ids) {
        files.keySet().retainAll(ids);
    }

    Answer answer(Request request) {
        List<String> path = request.path();
        if (isUnavailable) {
            return Answer.problem(503, "files-unavailable");
        }
        if (path.size() == 3) {
            List<FileStatus> all = files.values().stream().map(File::status).toList();
            return Answer.object(200, new FilePage(all, Optional.empty())::writeFields);
        }
        File file = files.get(path.get(3));
        if (file == null) {
            return path.size() == 4 && request.method().equals("PUT")
                    ? reserve(path.get(3), request)
                    : Answer.problem(404, "file-not-found");
        }
        if (path.size() == 6) {
            return chunk(file, Integer.parseInt(path.get(5)), request);
        }
        if (request.method().equals("DELETE")) {
            files.remove(path.get(3));
        } else if (path.size() == 5 && path.get(4).equals("complete")) {
            FileStatus begun = file.status();
            Optional<SealedDescriptor> descriptor =
                    JsonObject.parseAnswer(request.body()).string("descriptor").map(SealedDescriptor::new);
            file = new File(
                    new FileStatus(
                            begun.id(), begun.sender(), begun.reservation(), time.instant(), descriptor, List.of()),
                    file.chunks());
            files.put(path.get(3), file);
        }
        return Answer.object(200, file.status()::writeFields);
    }

    private Answer chunk(File file, int number, Request request) {
        if (request.method().equals("PUT")) {
            file.chunks().put(number, request.body());
            return new Answer(204, "text/plain", new byte[0]);
        }
        chunkReads++;
        return new Answer(
                200,
                FileReservation.CHUNK_TYPE,
                Objects.requireNonNull(file.chunks().get(number)));
    }

    private Answer reserve(String id, Request request) {
        FileReservation wanted = FileReservation.fromJson(JsonObject.parseAnswer(request.body()));
        if (bytes() + bytesOf(wanted) > (request.query().contains("new_job") ? maxBytes / 4 * 3 : maxBytes)) {
            String detail = "The node's limit is " + maxBytes + " bytes, of which " + bytes()
                    + " are taken, and this file needs " + bytesOf(wanted) + ".";
            return new Answer(409, "application/problem+json", JsonWriter.object(json -> {
                json.field("status", 409);
                json.field("code", "files-full");
                json.field("detail", detail);
            }));
        }
        FileStatus status = new FileStatus(
                new FileId(id),
                request.caller(),
                wanted,
                time.instant(),
                Optional.empty(),
                List.of(new ChunkRange(0, wanted.chunks() - 1)));
        files.put(id, new File(status, new HashMap<>()));
        return Answer.object(200, status::writeFields);
    }

    void copy() {
        copied = Map.copyOf(files);
    }

    void restore() {
        files = new TreeMap<>(copied);
    }
}
