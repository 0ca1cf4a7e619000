package io.unibus.protocol.internal.file;

import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.util.Base64;

/** The name, key and hash of a file, which only members can open. It is the body of the request that completes a file. */
public record SealedDescriptor(String base64) {
    public static final int MAX_BYTES = 4096;

    /** @throws MalformedException when the text is not the base64 of 1 to {@value #MAX_BYTES} bytes */
    public SealedDescriptor {
        int length = decode(base64).length;
        if (length == 0 || length > MAX_BYTES) {
            throw new MalformedException("file", "a descriptor has 1 to " + MAX_BYTES + " bytes");
        }
    }

    public static SealedDescriptor of(byte[] bytes) {
        return new SealedDescriptor(Base64.getEncoder().encodeToString(bytes));
    }

    public byte[] bytes() {
        return decode(base64);
    }

    public void writeFields(JsonWriter json) {
        json.field("descriptor", base64);
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("file", "a descriptor is in base64");
        }
    }
}
