package io.unibus.protocol.internal.queue;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A checkpoint that a node says it has completely. The three fields together name it.
 *
 * @param digest the {@link CheckpointManifest#digest} of its manifest
 */
public record StoredCheckpoint(long position, String digest, Endpoint uploader) {
    private static final Pattern NAME = Pattern.compile("([1-9][0-9]{0,17})-([0-9a-f]{64})-(\\w+)");

    /** @throws MalformedException when the text is no {@link #name} */
    public static StoredCheckpoint parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new MalformedException("checkpoint", "a checkpoint is named POSITION-DIGEST-UPLOADER");
        }
        return new StoredCheckpoint(Long.parseLong(parts.group(1)), parts.group(2), Endpoint.parse(parts.group(3)));
    }

    /** Returns its name in paths and lists. */
    public String name() {
        return position + "-" + digest + "-" + uploader.nkey();
    }
}
