package io.unibus.protocol.internal.queue;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/**
 * The part of a checkpoint that a node can read. Digests are SHA-256, and they and ids are in lower-case hexadecimal.
 *
 * @param position of the last frame that the state includes
 * @param frameDigest of that frame's bytes, so that a restored log refuses the checkpoint of another past
 * @param stateDigest of the encoded state
 * @param pins the positions up to {@code position} whose frames must be kept, ascending
 * @param files the ids of the stored files that jobs need, of 16 bytes each, ascending
 */
public record CheckpointManifest(
        long position, String frameDigest, String stateDigest, List<Long> pins, List<String> files) {
    public CheckpointManifest {
        pins = List.copyOf(pins);
        files = List.copyOf(files);
    }

    /** Returns the fields in their order. Numbers have 8 bytes, and each list follows its count in 4 bytes. */
    public byte[] encode() {
        HexFormat hex = HexFormat.of();
        ByteBuffer bytes = ByteBuffer.allocate(80 + 8 * pins.size() + 16 * files.size());
        bytes.putLong(position).put(hex.parseHex(frameDigest)).put(hex.parseHex(stateDigest));
        bytes.putInt(pins.size());
        pins.forEach(bytes::putLong);
        bytes.putInt(files.size());
        files.forEach(file -> bytes.put(hex.parseHex(file)));
        return bytes.array();
    }

    /** Returns the digest of its encoding. All right checkpoints of one position have the same. */
    public String digest() {
        return HexFormat.of().formatHex(Sha256Digest.of(encode()));
    }
}
