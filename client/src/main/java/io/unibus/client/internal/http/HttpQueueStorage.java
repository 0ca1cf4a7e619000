package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import io.unibus.client.UnexpectedAnswerException;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.RequestRetries;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reaches the storage of a queue through any node. Each request may go to another one. Thread-safe. */
public final class HttpQueueStorage implements QueueStorage {
    /** A part is sent again while the nodes are busy or elect a leader, so that a long transfer need not begin anew. */
    private static final Duration PART_RETRY_TIME = Duration.ofSeconds(5);

    private static final long MAX_UPLOAD_BYTES = new QueueSizes(Long.MAX_VALUE).uploadBytes();

    private final ClusterHttp http;
    private final String path;
    private final RequestRetries retries;

    public HttpQueueStorage(ClusterHttp http, RoomId room, ClientRuntime runtime) {
        this.http = http;
        this.path = "/rooms/" + room;
        this.retries = new RequestRetries(runtime, PART_RETRY_TIME);
    }

    @Override
    public List<StoredCheckpoint> checkpoints() {
        return list("");
    }

    @Override
    public List<StoredCheckpoint> remainingCheckpoints() {
        return list("?salvage=true");
    }

    private List<StoredCheckpoint> list(String query) {
        byte[] answer = http.get(path + "/checkpoints" + query);
        return parsing(() -> JsonObject.parseAnswer(answer).strings("checkpoints").stream()
                .map(StoredCheckpoint::parse)
                .toList());
    }

    @Override
    public Optional<byte[]> read(StoredCheckpoint checkpoint) {
        try {
            return parsing(() -> download(checkpoint).map(HttpQueueStorage::withoutManifest));
        } catch (ProblemException e) {
            if (e.hasCode("checkpoint-not-found")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<InputStream> download(StoredCheckpoint checkpoint) {
        NodeAnswer first = fetchPart(checkpoint, 0);
        CheckpointUpload upload = uploadOf(first);
        List<InputStream> parts = new ArrayList<>();
        for (int part = 0; part < upload.parts(); part++) {
            NodeAnswer answer = part == 0 ? first : fetchPart(checkpoint, part);
            if (!uploadOf(answer).equals(upload)) {
                return Optional.empty(); // it was dropped and uploaded again
            }
            if (answer.body().length != upload.lengthOf(part) || upload.size() > MAX_UPLOAD_BYTES) {
                throw new MalformedException("checkpoint", "a checkpoint has a wrong length");
            }
            parts.add(new ByteArrayInputStream(answer.body()));
        }
        return Optional.of(new SequenceInputStream(Collections.enumeration(parts)));
    }

    private NodeAnswer fetchPart(StoredCheckpoint checkpoint, int part) {
        String target = path + "/checkpoints/" + checkpoint.name() + "?part=" + part;
        return transfer(part, () -> http.fetch(target, CheckpointUpload.MEDIA_TYPE));
    }

    private static CheckpointUpload uploadOf(NodeAnswer answer) {
        return new CheckpointUpload(
                header(answer, CheckpointUpload.ID_HEADER),
                Integer.parseInt(header(answer, CheckpointUpload.SIZE_HEADER)));
    }

    private static byte[] withoutManifest(InputStream upload) {
        ManifestHead.read(upload, Integer.MAX_VALUE, pin -> {});
        try {
            return upload.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void store(CheckpointManifest manifest, byte[] sealedState) {
        byte[] head = manifest.encode();
        ByteBuffer rest = ByteBuffer.allocate(head.length + sealedState.length)
                .put(head)
                .put(sealedState)
                .flip();
        CheckpointUpload upload =
                new CheckpointUpload(UUID.randomUUID().toString().replace("-", ""), rest.remaining());
        for (int part = 0; part < upload.parts(); part++) {
            byte[] bytes = new byte[upload.lengthOf(part)];
            rest.get(bytes);
            String target = path + "/checkpoints?upload=" + upload.id() + "&size=" + upload.size() + "&part=" + part;
            transfer(part, () -> http.sendRepeatable("POST", target, CheckpointUpload.MEDIA_TYPE, bytes));
        }
    }

    /** Moves a part. A failure of the first loses nothing, so the caller decides when to begin anew. */
    private <T> T transfer(int part, Supplier<T> request) {
        return part == 0 ? request.get() : retries.ask(request);
    }

    @Override
    public List<StoredFrame> frames(List<Long> positions) {
        List<StoredFrame> frames = new ArrayList<>();
        for (List<Long> rest = positions; !rest.isEmpty(); ) {
            HistoryPage page = fetchFrames(rest);
            frames.addAll(page.frames());
            rest = rest.stream().filter(position -> position > page.through()).toList();
        }
        return frames;
    }

    /** Returns a page that covers at least the first position. */
    private HistoryPage fetchFrames(List<Long> positions) {
        String list = positions.stream().limit(MAX_FRAMES).map(String::valueOf).collect(Collectors.joining(","));
        NodeAnswer answer = http.fetch(path + "/frames?positions=" + list, "application/vnd.unibus.history");
        return parsing(() -> {
            long through = Long.parseLong(header(answer, "Unibus-Through-Sequence"));
            HistoryPage page = HistoryPage.parse(answer.body(), 0, through, 0, through);
            if (through < positions.get(0)
                    || !page.frames().stream().map(StoredFrame::position).allMatch(positions::contains)) {
                throw new MalformedException("frames", "it has other frames than those that were asked for");
            }
            return page;
        });
    }

    private static String header(NodeAnswer answer, String name) {
        return answer.header(name).orElseThrow(() -> new MalformedException("answer", name + " is missing"));
    }

    private static <T> T parsing(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (MalformedException | NumberFormatException e) {
            throw new UnexpectedAnswerException(
                    "this version cannot read the node's answer about a queue (" + e.getMessage()
                            + "): is this a unibus node of the same version?",
                    e);
        }
    }
}
