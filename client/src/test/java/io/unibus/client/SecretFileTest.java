package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretFileTest {
    private static final int MAX_BYTES = 100;

    @TempDir
    private Path directory;

    @Test
    void fileReplacedAfterItsCheckIsCheckedAgain() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        List<String> checked = new ArrayList<>();
        byte[] read = SecretFile.read(file, MAX_BYTES, () -> {
            checked.add(Files.readString(file));
            if (checked.size() == 1) {
                replace(file, "second");
            }
        });
        assertThat(read).asString().isEqualTo("second");
        assertThat(checked).containsExactly("first", "second");
    }

    @Test
    void fileReplacedAgainAndAgainIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        assertThatThrownBy(() -> SecretFile.read(file, MAX_BYTES, () -> replace(file, "other")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("replaced");
    }

    private void replace(Path file, String content) throws IOException {
        Path other = Files.writeString(directory.resolve("other"), content);
        Files.move(other, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
