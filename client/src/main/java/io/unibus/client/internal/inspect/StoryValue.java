package io.unibus.client.internal.inspect;

import io.unibus.protocol.frame.MessageType;
import java.util.Optional;

/**
 * The content of a job, a step, a signal or a result.
 *
 * @param bytes its beginning or all of it, not copied; empty for a stored file
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoryValue(MessageType type, long size, byte[] bytes, Optional<String> file) {
    public boolean isTruncated() {
        return file.isEmpty() && bytes.length < size;
    }
}
