package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import java.io.IOException;
import java.util.Arrays;

/** Sends each piece of a reply at once, as one part. */
final class CallOutput extends ReplyOutput {
    private final IncomingCall call;

    CallOutput(IncomingCall call) {
        this.call = call;
    }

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
}
