package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import io.unibus.client.UnexpectedAnswerException;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The routes for the files of one room. Each request may go to another node, and may be repeated. Thread-safe. */
public final class HttpFileStorage {

    private static final String JSON = "application/json";

    private final ClusterHttp http;
    private final String path;

    public HttpFileStorage(ClusterHttp http, RoomId room) {
        this.http = http;
        this.path = "/rooms/" + room + "/files";
    }

    public FileStatus reserve(FileId id, FileReservation reservation, boolean isNewJob) {
        return parse(
                send("PUT", "/" + id + (isNewJob ? "?new_job=true" : ""), reservation::writeFields),
                FileStatus::fromJson);
    }

    public void putChunk(FileId id, int number, byte[] chunk) {
        var unused =
                http.sendRepeatable("PUT", path + "/" + id + "/chunks/" + number, FileReservation.CHUNK_TYPE, chunk);
    }

    public FileStatus complete(FileId id, SealedDescriptor descriptor) {
        return parse(send("POST", "/" + id + "/complete", descriptor::writeFields), FileStatus::fromJson);
    }

    public void attach(FileId id, long position) {
        send("POST", "/" + id + "/attach", json -> json.field("position", position));
    }

    public FileStatus status(FileId id) {
        return parse(http.get(path + "/" + id), FileStatus::fromJson);
    }

    public byte[] chunk(FileId id, int number) {
        return http.fetch(path + "/" + id + "/chunks/" + number, FileReservation.CHUNK_TYPE)
                .body();
    }

    public FilePage page(Optional<FileId> after, boolean all) {
        return parse(
                http.get(path + "?limit=" + FilePage.MAX_FILES + (all ? "&all=true" : "")
                        + after.map(id -> "&after=" + id).orElse("")),
                FilePage::fromJson);
    }

    /** Deletes a file, unless it is gone. */
    public void delete(FileId id) {
        try {
            http.sendRepeatable("DELETE", path + "/" + id, JSON, new byte[0]);
        } catch (ProblemException e) {
            if (!e.hasCode("file-not-found")) {
                throw e;
            }
        }
    }

    private byte[] send(String method, String target, Consumer<JsonWriter> fields) {
        return http.sendRepeatable(method, path + target, JSON, JsonWriter.object(fields));
    }

    private static <T> T parse(byte[] answer, Function<JsonObject, T> parser) {
        try {
            return parser.apply(JsonObject.parseAnswer(answer));
        } catch (MalformedException e) {
            throw new UnexpectedAnswerException(
                    "this version cannot read the node's answer about a file: " + e.getMessage(), e);
        }
    }
}
