package io.unibus.cli.gateway;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.gateway.loopback.Authenticator;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import java.io.IOException;

/** Starts the server of a command's option {@code --http}, and says in the command's terms why that fails. */
public final class LoopbackListener {
    private LoopbackListener() {}

    /**
     * Parses the value of the option.
     *
     * @throws FatalException when it is no loopback address with a port
     */
    public static LoopbackAddress address(String text) {
        try {
            return LoopbackAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new FatalException(ExitCode.USAGE, "--http: " + e.getMessage(), e);
        }
    }

    /**
     * Starts a server, which the caller closes.
     *
     * @throws FatalException when the address cannot be listened on
     */
    public static LoopbackServer start(
            LoopbackAddress address,
            LoopbackServer.Limits limits,
            Authenticator authenticator,
            LoopbackServer.Handler handler) {
        try {
            return LoopbackServer.start(address, limits, authenticator, handler);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.UNAVAILABLE,
                    "cannot listen for HTTP on " + address + " (" + e.getMessage()
                            + "): stop what uses that address, or choose another with --http; port 0 takes a free one",
                    e);
        }
    }
}
