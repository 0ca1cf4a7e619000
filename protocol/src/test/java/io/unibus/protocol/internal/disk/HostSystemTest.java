package io.unibus.protocol.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostSystemTest {
    @ParameterizedTest
    @CsvSource({
        "why?.txt,why_.txt",
        "a\"<>|*,a_____",
        "'end ',end_",
        "end.,end_",
        "NUL,_NUL",
        "com1 .tar.gz,_com1 .tar.gz",
        "CONOUT$,_CONOUT$",
        "null.txt,null.txt",
        "日本語.txt,日本語.txt"
    })
    void onlyWindowsChangesTheNamesThatItForbids(String name, String onWindows) {
        assertThat(HostSystem.WINDOWS.legalName(name)).isEqualTo(onWindows);
        assertThat(HostSystem.UNIX.legalName(name)).isEqualTo(name);
    }

    @Test
    void onlyWindowsWaitsForAFileInUse() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        HostSystem.FileChange change = () -> {
            if (attempts.incrementAndGet() < 3) {
                throw new AccessDeniedException("file");
            }
        };

        assertThatThrownBy(() -> HostSystem.UNIX.repeatWhileInUse(change)).isInstanceOf(AccessDeniedException.class);
        HostSystem.WINDOWS.repeatWhileInUse(change);

        assertThat(attempts).hasValue(3);
    }
}
