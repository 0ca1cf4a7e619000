package io.unibus.protocol.internal.queue;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.digest.Sha256Digest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The summary of an encoded {@link CheckpointManifest}, without its pins, of which there can be millions. */
public record ManifestHead(long position, String frameDigest, String digest) {
    private static final int DIGEST_BYTES = 32;
    private static final int FILE_ID_BYTES = 16;

    /**
     * Reads a manifest in constant memory, and leaves the stream at the first byte after it.
     *
     * @param mostItems the limit for the length of each list
     * @param pins gets each pin
     * @throws MalformedException when the bytes are no manifest
     */
    public static ManifestHead read(InputStream encoded, long mostItems, LongConsumer pins) {
        return read(encoded, mostItems, pins, file -> {});
    }

    /** Reads a manifest, and also passes on the id of each file. */
    public static ManifestHead read(InputStream encoded, long mostItems, LongConsumer pins, Consumer<String> files) {
        MessageDigest digest = Sha256Digest.create();
        DataInputStream in = new DataInputStream(new DigestInputStream(encoded, digest));
        try {
            long position = in.readLong();
            require(position > 0 && position < 1L << 53, "has the position " + position);
            String frameDigest = hex(in, DIGEST_BYTES);
            in.readFully(new byte[DIGEST_BYTES]);
            long lastPin = 0;
            for (int left = count(in, mostItems); left > 0; left--) {
                long pin = in.readLong();
                require(pin > lastPin && pin <= position, "has pins that do not ascend from 1 to its position");
                pins.accept(pin);
                lastPin = pin;
            }
            String lastFile = "";
            for (int left = count(in, mostItems); left > 0; left--) {
                String file = hex(in, FILE_ID_BYTES);
                require(file.compareTo(lastFile) > 0, "has files that do not ascend");
                files.accept(file);
                lastFile = file;
            }
            return new ManifestHead(position, frameDigest, HexFormat.of().formatHex(digest.digest()));
        } catch (IOException e) {
            throw new MalformedException("checkpoint", "the manifest ends early");
        }
    }

    private static int count(DataInputStream in, long most) throws IOException {
        int count = in.readInt();
        require(count >= 0 && count <= most, "has a longer list than a queue of this size can need");
        return count;
    }

    private static String hex(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new MalformedException("checkpoint", "the manifest " + fault);
        }
    }
}
