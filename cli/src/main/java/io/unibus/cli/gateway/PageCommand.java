package io.unibus.cli.gateway;

import io.unibus.cli.options.BaseCommand;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** A command that serves a page on loopback, behind a link that works once. */
public abstract class PageCommand extends BaseCommand {
    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description = "Serve the page on this loopback address. Default: a free port of 127.0.0.1.")
    protected String http = "127.0.0.1:0";

    @Option(names = "--no-browser", description = "Only print the link.")
    private boolean noBrowser;

    protected final void announce(String link) {
        announce(link, "the " + spec.name());
    }

    /** Prints the link, opens it on a desktop, and says what Ctrl-C ends. */
    protected final void announce(String link, String whole) {
        out().println(link);
        out().flush();
        boolean isOpened = !noBrowser && DesktopBrowser.open(link);
        PrintWriter err = spec.commandLine().getErr();
        err.println((isOpened ? "Opening this link in your browser" : "Open this link in a browser")
                + "; it works once. Ctrl-C ends " + whole + ".");
        err.flush();
    }
}
