package io.unibus.cli.gateway;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.cli.terminal.UserLocale;
import io.unibus.client.internal.host.TypedPath;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Opens a secret link in the browser of the user's desktop. Every user of a machine can read command lines, so the
 * browser is given a private file that leads to the link.
 */
public final class DesktopBrowser {
    /** Allows for a browser that starts slowly, or first asks which profile to use. */
    private static final long PAGE_LIFE_SECONDS = 120;

    private DesktopBrowser() {}

    /**
     * Starts the desktop's opener, and returns whether there is one. That process is the user's and may outlive this
     * one. Without a terminal nothing is opened, since a script wants the link for itself.
     */
    public static boolean open(String link) {
        Optional<String> opener = OperatingSystem.desktopOpener();
        if (opener.isEmpty() || !TerminalProbe.isTerminal(TerminalProbe.OUTPUT)) {
            return false;
        }
        try {
            Path page = writeRedirect(Path.of(TypedPath.expand("~/", System.getenv())), link);
            deleteSoon(page.toFile());
            ProcessBuilder browser = ChildPrograms.builder(opener.get(), page.toString())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD);
            UserLocale.restoreIn(browser.environment());
            browser.start().getOutputStream().close();
            return true;
        } catch (IOException noOpenerOrNoHome) {
            return false;
        }
    }

    /**
     * Writes a private page that leads to a link. A browser that is a snap has a {@code /tmp} of its own, and may
     * read only those files of the home directory that are not hidden.
     */
    static Path writeRedirect(Path home, String link) throws IOException {
        String target = link.replace("&", "&amp;").replace("\"", "&quot;");
        return Files.writeString(
                FileAccess.createTempFile(home.toAbsolutePath(), "unibus-link-", ".html"),
                """
                <!doctype html>
                <meta charset="utf-8">
                <meta http-equiv="refresh" content="0;url=%s">
                <title>unibus</title>
                <a href="%s">Open unibus</a>
                """.formatted(target, target));
    }

    private static void deleteSoon(File page) {
        page.deleteOnExit();
        CompletableFuture.delayedExecutor(PAGE_LIFE_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(page::delete);
    }
}
