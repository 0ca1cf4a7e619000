package io.unibus.client;

import io.unibus.client.FakeRoutes.Answer;
import io.unibus.client.FakeRoutes.Request;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checkpoints and the kept frames of a queue at the simulated node. It trims the log. */
public final class SimulatedQueue {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Upload(StoredCheckpoint name, List<Long> pins, List<String> files, byte[] bytes) {}

    public final SimulatedFiles files;

    private final SimulatedTime time;
    private final SimulatedHistory log;
    private final LongSupplier logBytes;
    private final Map<CheckpointUpload, byte[]> arriving = new HashMap<>();
    private List<Upload> uploads = new ArrayList<>();
    private Map<Long, StoredFrame> kept = new HashMap<>();
    private List<Upload> copiedUploads = List.of();
    private Map<Long, StoredFrame> copiedKept = Map.of();

    /** The answer when a single frame is requested, with which a node can lie. */
    public Function<StoredFrame, Optional<StoredFrame>> shown = Optional::of;

    public int frameRequests;

    SimulatedQueue(SimulatedTime time, SimulatedRoom room) {
        this.time = time;
        this.files = new SimulatedFiles(time);
        this.log = room.history();
        this.logBytes =
                () -> QueueSizes.of(room.control().view().policy().history().orElseThrow())
                        .logBytes();
        log.limitTo(logBytes);
    }

    public List<StoredCheckpoint> checkpoints() {
        return uploads.stream().map(Upload::name).toList();
    }

    /** Returns all that the node has stored. */
    public List<byte[]> stored() {
        return Stream.concat(
                        uploads.stream().map(Upload::bytes),
                        log.everStored().stream().map(entry -> entry.frame().bytes()))
                .toList();
    }

    NodeAnswer answer(Request request) {
        if (request.path().get(2).equals("files")) {
            return InProcessResponse.of(files.answer(request), Map.of());
        }
        if (request.path().get(2).equals("frames")) {
            return frames(request.query().substring("positions=".length()));
        }
        if (request.method().equals("POST")) {
            return InProcessResponse.of(storePart(request), Map.of());
        }
        List<String> names = checkpoints().stream().map(StoredCheckpoint::name).toList();
        if (request.path().size() == 3) {
            return InProcessResponse.of(Answer.object(200, json -> json.strings("checkpoints", names)), Map.of());
        }
        int index = names.indexOf(request.path().get(3));
        if (index < 0) {
            return InProcessResponse.of(Answer.problem(404, "checkpoint-not-found"), Map.of());
        }
        byte[] bytes = uploads.get(index).bytes();
        int from = Integer.parseInt(parameterOf(request, "part")) * CheckpointUpload.PART_BYTES;
        byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + CheckpointUpload.PART_BYTES));
        return InProcessResponse.of(
                new Answer(200, CheckpointUpload.MEDIA_TYPE, part),
                Map.of(
                        CheckpointUpload.ID_HEADER,
                        BinaryId.digestOf(bytes),
                        CheckpointUpload.SIZE_HEADER,
                        bytes.length));
    }

    private NodeAnswer frames(String list) {
        frameRequests++;
        List<Long> positions = Stream.of(list.split(",", -1)).map(Long::valueOf).toList();
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        positions.forEach(position ->
                frame(position).flatMap(shown).map(SimulatedNode::encode).ifPresent(records::writeBytes));
        return InProcessResponse.of(
                new Answer(200, "application/vnd.unibus.history", records.toByteArray()),
                Map.of("Unibus-Through-Sequence", Collections.max(positions)));
    }

    private Optional<StoredFrame> frame(long position) {
        return position >= log.first() && position <= log.last()
                ? Optional.of(log.entries().get((int) position - 1).frame())
                : Optional.ofNullable(kept.get(position));
    }

    private static String parameterOf(Request request, String name) {
        return request.query().replaceFirst("(?:.*&)?" + name + "=([^&]*).*", "$1");
    }

    private Answer storePart(Request request) {
        CheckpointUpload upload =
                new CheckpointUpload(parameterOf(request, "upload"), Integer.parseInt(parameterOf(request, "size")));
        int part = Integer.parseInt(parameterOf(request, "part"));
        byte[] bytes = arriving.computeIfAbsent(upload, first -> new byte[first.size()]);
        System.arraycopy(request.body(), 0, bytes, part * CheckpointUpload.PART_BYTES, request.body().length);
        return part + 1 < upload.parts() ? new Answer(204, "text/plain", new byte[0]) : store(request.caller(), bytes);
    }

    private Answer store(Endpoint uploader, byte[] bytes) {
        List<Long> pins = new ArrayList<>();
        List<String> held = new ArrayList<>();
        ManifestHead head = ManifestHead.read(new ByteArrayInputStream(bytes), Integer.MAX_VALUE, pins::add, held::add);
        Optional<String> digest =
                frame(head.position()).map(frame -> HexFormat.of().formatHex(Sha256Digest.of(frame.bytes())));
        if (head.position() < log.first() || !digest.equals(Optional.of(head.frameDigest()))) {
            return Answer.problem(409, "checkpoint-stale");
        }
        StoredCheckpoint name = new StoredCheckpoint(head.position(), head.digest(), uploader);
        if (!checkpoints().contains(name)) {
            time.note("the node has a checkpoint at " + name.position());
            uploads.add(new Upload(name, pins, held, bytes));
            uploads.sort(Comparator.comparingLong(upload -> upload.name().position()));
        }
        if (log.bytes() > logBytes.getAsLong() * 3 / 4) {
            trim(uploads.size() / 2);
        }
        return new Answer(204, "text/plain", new byte[0]);
    }

    /** Purges the log up to a checkpoint that has at most this many newer ones, and keeps the frames that the newest pins. */
    public void trim(int newer) {
        if (uploads.isEmpty()) {
            return;
        }
        long base = uploads.get(Math.max(0, uploads.size() - 1 - newer)).name().position();
        kept = uploads.get(uploads.size() - 1).pins().stream()
                .filter(pin -> pin <= base)
                .flatMap(pin -> frame(pin).stream())
                .collect(Collectors.toMap(StoredFrame::position, frame -> frame));
        uploads.removeIf(upload -> upload.name().position() < base);
        log.trimTo((int) (log.last() - base));
    }

    /** Frees the files that the newest checkpoint does not list. Call it only when no later record names one that is needed. */
    public void freeFiles() {
        files.retain(uploads.get(uploads.size() - 1).files());
    }

    public void copy() {
        files.copy();
        log.copy();
        copiedUploads = List.copyOf(uploads);
        copiedKept = kept;
    }

    /** Goes back to the last {@link #copy}. */
    public void restore() {
        log.restore();
        files.restore();
        uploads = new ArrayList<>(copiedUploads);
        kept = copiedKept;
    }
}
