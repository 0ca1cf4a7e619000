package io.unibus.protocol.internal.queue;

import io.unibus.protocol.MalformedException;
import java.util.regex.Pattern;

/**
 * The bytes of a checkpoint as they travel to and from a node: its manifest and then its sealed state, in parts.
 *
 * @param id 16 random bytes in lower-case hexadecimal; two uploads of one checkpoint are sealed differently
 * @param size in bytes
 */
public record CheckpointUpload(String id, int size) {
    /** The length of each part but the last. A slow network carries it before the signature of its request expires. */
    public static final int PART_BYTES = 256 << 10;

    public static final String MEDIA_TYPE = "application/octet-stream";
    public static final String ID_HEADER = "Unibus-Upload";
    public static final String SIZE_HEADER = "Unibus-Upload-Size";

    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

    /** @throws MalformedException when a component is out of its range */
    public CheckpointUpload {
        if (!ID.matcher(id).matches() || size < 1) {
            throw new MalformedException(
                    "upload", "an upload has an id of 32 lower-case hexadecimal digits, and a size of 1 or more");
        }
    }

    public int parts() {
        return (size - 1) / PART_BYTES + 1;
    }

    /** Returns the length of a part, whose index is below {@link #parts}. */
    public int lengthOf(int part) {
        return Math.min(PART_BYTES, size - part * PART_BYTES);
    }
}
