package io.unibus.cli.call;

import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.OutputStream;

/** Takes the reply to a call or the result of a job. Not thread-safe. */
abstract class ReplyOutput extends OutputStream {
    private MessageType type = MessageType.BYTES;

    /** Sets the type of the bytes, before the first is written. */
    final void setType(MessageType type) {
        this.type = type;
    }

    final MessageType type() {
        return type;
    }

    @Override
    public final void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}
