package io.unibus.node.host;

import io.unibus.cli.program.ChildPrograms;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service manager that started this process, if it waits for a message: systemd, for a unit with
 * {@code Type=notify} and {@code NotifyAccess=all}.
 *
 * @see <a href="https://www.freedesktop.org/software/systemd/man/latest/sd_notify.html">sd_notify(3)</a>
 */
public final class ServiceManager {
    private static final Logger log = LoggerFactory.getLogger(ServiceManager.class);
    private static final long LIMIT_SECONDS = 5;

    private ServiceManager() {}

    /** Reports that the start is complete, so that {@code systemctl start} returns. A second report changes nothing. */
    public static void notifyReady() {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            Process message = ChildPrograms.builder("systemd-notify", "--ready") // Java cannot send to such a socket
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            if (!message.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                message.destroyForcibly();
                log.warn("systemd-notify did not end: systemd may keep waiting for the start");
            } else if (message.exitValue() != 0) {
                log.warn(
                        "systemd-notify ended with code {}: systemd may keep waiting for the start",
                        message.exitValue());
            }
        } catch (IOException e) {
            log.warn("cannot tell systemd that the start is complete, so it keeps waiting: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
