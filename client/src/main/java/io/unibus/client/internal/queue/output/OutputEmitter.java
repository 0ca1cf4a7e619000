package io.unibus.client.internal.queue.output;

import io.unibus.protocol.frame.MessageType;

/** The receiver of what one run of a handler emits. */
public interface OutputEmitter {
    /** Takes a part, as {@link io.unibus.client.job.IncomingJob#emitInStep} does. */
    void emit(String step, int stepTry, MessageType type, byte[] bytes);
}
