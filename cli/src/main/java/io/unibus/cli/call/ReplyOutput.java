package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Takes the reply to a call or the result of a job. Not thread-safe. */
abstract class ReplyOutput extends OutputStream {
    private MessageType type = MessageType.BYTES;

    /** Returns an output that sends each piece at once, as one part. */
    static ReplyOutput to(IncomingCall call) {
        return new ReplyOutput() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    if (length > 0) {
                        call.send(type(), Arrays.copyOfRange(bytes, offset, offset + length));
                    }
                } catch (CallException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }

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
