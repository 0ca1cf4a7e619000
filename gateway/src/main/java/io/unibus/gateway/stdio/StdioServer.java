package io.unibus.gateway.stdio;

import io.unibus.gateway.Gateway;
import java.io.InputStream;
import java.io.OutputStream;

/** Serves the program that has started the gateway, through its pipes. Thread-safe. Its creator closes it, and with it the gateway. */
public final class StdioServer implements AutoCloseable {
    private final Gateway gateway;
    private final LineSession lines;

    public StdioServer(Gateway gateway, InputStream input, OutputStream output) {
        this.gateway = gateway;
        this.lines = new LineSession(gateway::open, input, output, /* mayNamePaths= */ true);
    }

    /** Serves until the input ends or the output fails, and closes this server. */
    public void run() {
        try {
            lines.run();
        } finally {
            close();
        }
    }

    /** Lets {@link #run} end as at the end of the input. */
    public void programEnded() {
        lines.programEnded();
    }

    /** Closes the gateway, and writes the last answers. */
    @Override
    public void close() {
        gateway.close();
        lines.close();
    }
}
