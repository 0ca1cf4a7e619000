package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DesktopBrowserTest {
    @Test
    void redirectIsPrivateAndNotHidden(@TempDir Path home) throws IOException {
        Path page = DesktopBrowser.writeRedirect(home, "http://127.0.0.1:8422/#token=secret&room=r");

        assertThat(Files.getPosixFilePermissions(page)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(home.relativize(page).toString()).matches("unibus-link-\\d+\\.html");
        assertThat(page).content().contains("\"0;url=http://127.0.0.1:8422/#token=secret&amp;room=r\"");
    }
}
