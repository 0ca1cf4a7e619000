package io.unibus.client.internal.profile;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MountTableTest {
    private static final String TABLE = """
            /dev/vda /run/my\\040profile ext4 ro,relatime 0 0
            /dev/vda / ext4 rw,errors=remount-ro 0 0
            tmpfs /secrets tmpfs rw 0 0
            tmpfs /secrets tmpfs ro 0 0
            tmpfs /secrets/open tmpfs rw 0 0
            """;

    @Test
    void innermostAndLatestMountDecides() {
        assertThat(new String[] {"/run/my profile", "/run/my profile2", "/secrets/a", "/secrets/open/a"})
                .filteredOn(file -> MountTable.isReadOnly(Path.of(file), TABLE))
                .containsExactly("/run/my profile", "/secrets/a");
    }
}
