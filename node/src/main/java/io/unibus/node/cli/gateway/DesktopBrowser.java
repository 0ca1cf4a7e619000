package io.unibus.node.cli.gateway;

import io.unibus.node.cli.terminal.TerminalProbe;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;

/** Opens a link in the browser of the user's desktop. */
public final class DesktopBrowser {
    private DesktopBrowser() {}

    /**
     * Starts the desktop's opener, and returns whether there is one. That process is the user's and may outlive this
     * one. Without a terminal nothing is opened, since a script wants the link for itself.
     */
    public static boolean open(String link) {
        Optional<String> opener = opener();
        if (opener.isEmpty() || !TerminalProbe.isTerminal(TerminalProbe.OUTPUT)) {
            return false;
        }
        try {
            new ProcessBuilder(opener.get(), link)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start()
                    .getOutputStream()
                    .close();
            return true;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    private static Optional<String> opener() {
        if (System.getProperty("os.name").startsWith("Mac")) {
            return Optional.of("open").filter(local -> System.getenv("SSH_CONNECTION") == null);
        }
        boolean hasDesktop = System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
        return hasDesktop ? Optional.of("xdg-open") : Optional.empty();
    }
}
