package io.unibus.cli.call;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.TransferProgress;
import io.unibus.client.CallException;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Sends the body of one call while it prints the reply. Used once. */
final class CallTransfer {
    private static final int PIECE_BYTES = 128 * 1024;

    private final OutgoingCall call;
    private final TransferProgress progress;
    private volatile @Nullable IOException inputFailure;
    private boolean isOutputClosed;

    CallTransfer(OutgoingCall call, TransferProgress progress) {
        this.call = call;
        this.progress = progress;
    }

    /** Sends a stream as the body, in the background. The call does not wait for its end: a worker may need none of it. */
    void send(InputStream body) {
        DaemonThreads.start("call-input", () -> {
            byte[] piece = new byte[PIECE_BYTES];
            try {
                for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
                    call.send(MessageType.BYTES, Arrays.copyOf(piece, length));
                    progress.sent(length);
                }
                call.finish();
            } catch (IOException e) {
                inputFailure = e;
                call.cancel();
            } catch (CallException e) {
                // The call is over, and the reader of the reply reports how.
            }
        });
    }

    /** Cancels the call, since nobody reads its reply. */
    synchronized void outputClosed() {
        isOutputClosed = true;
        call.cancel();
    }

    /** Returns whether the output was closed, once the cancel is on its way: an interrupt of its sender would drop it. */
    private synchronized boolean isOutputClosed() {
        return isOutputClosed;
    }

    /**
     * Prints the reply to its end, and returns false if the output has not taken all of it.
     *
     * @throws CallException when the call fails
     */
    boolean receive(ReplyPrinter printer) {
        InputStream reply = call.input();
        byte[] piece = new byte[PIECE_BYTES];
        try {
            for (int length = reply.read(piece); length >= 0; length = reply.read(piece)) {
                progress.received(length);
                if (printer.isTerminal()) {
                    progress.close();
                }
                if (!printer.print(piece, length)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            if (isOutputClosed()) {
                return false;
            }
            throw reasonOf(e);
        } finally {
            printer.finish();
        }
    }

    private RuntimeException reasonOf(IOException failure) {
        IOException input = inputFailure;
        if (input != null) {
            return new FatalException(
                    ExitCode.UNEXPECTED,
                    "cannot read standard input, so the call is cancelled: " + input.getMessage(),
                    input);
        }
        return failure.getCause() instanceof CallException reason ? reason : new UncheckedIOException(failure);
    }
}
