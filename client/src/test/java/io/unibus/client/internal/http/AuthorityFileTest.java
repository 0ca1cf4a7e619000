package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorityFileTest {
    @TempDir
    private Path directory;

    @Test
    void fileWithoutACertificateIsRefused() throws IOException {
        assertRefused(directory.resolve("missing.pem"), "does not exist");
        assertRefused(Files.writeString(directory.resolve("empty.pem"), ""), "is empty");
        assertRefused(Files.writeString(directory.resolve("text.pem"), "hello\n"), "does not hold certificates");
    }

    private static void assertRefused(Path file, String why) {
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> AuthorityFile.trust(file))
                .withMessageContaining(file + " " + why)
                .withMessageContaining("`unibus ca`");
    }
}
