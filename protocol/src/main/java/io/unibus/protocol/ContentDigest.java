package io.unibus.protocol;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.ByteBuffer;
import java.util.Map;
import org.greenbytes.http.sfv.ByteSequenceItem;
import org.greenbytes.http.sfv.ListElement;
import org.greenbytes.http.sfv.ParseException;
import org.greenbytes.http.sfv.Parser;

/** The HTTP field {@code Content-Digest} of a body (RFC 9530), with SHA-256. */
public final class ContentDigest {
    /** The name of the field. */
    public static final String FIELD = "Content-Digest";

    private static final String ALGORITHM = "sha-256";

    private ContentDigest() {}

    /** Returns the value of the field for a body. */
    public static String of(byte[] body) {
        return ALGORITHM + "=" + ByteSequenceItem.valueOf(Sha256Digest.of(body)).serialize();
    }

    /**
     * Returns whether the digest in a field is that of a body.
     *
     * @throws MalformedException when the field holds no SHA-256 digest
     */
    public static boolean matches(String field, byte[] body) {
        Map<String, ListElement<?>> digests;
        try {
            digests = Parser.parseDictionary(field).get();
        } catch (ParseException e) {
            throw new MalformedException(
                    "content-digest", "it is no dictionary of structured fields (RFC 9651): " + e.getMessage());
        }
        if (digests.get(ALGORITHM) instanceof ByteSequenceItem digest) {
            return ByteBuffer.wrap(Sha256Digest.of(body)).equals(digest.get());
        }
        throw new MalformedException("content-digest", "it must hold a digest in " + ALGORITHM + " (RFC 9530)");
    }
}
