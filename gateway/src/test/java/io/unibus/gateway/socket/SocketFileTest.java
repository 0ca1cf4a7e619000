package io.unibus.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SocketFileTest {
    @Test
    void onlyTheOwnerConnectsUnlessAGroupIsNamed(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        String group = Files.getAttribute(directory, "unix:gid").toString();

        assertThat(modeWith(path, Optional.empty())).isEqualTo("rw-------");
        assertThat(modeWith(path, Optional.of(group))).isEqualTo("rw-rw----");
        assertThatThrownBy(() -> modeWith(path, Optional.of("no-such-group"))).hasMessageContaining("no-such-group");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void replacesOnlyASocketWithoutAListener(@TempDir Path directory) throws IOException {
        Path notes = Files.writeString(directory.resolve("notes"), "mine");
        assertThatThrownBy(() -> modeWith(notes, Optional.empty())).hasMessageContaining("is no socket");
        assertThat(notes).hasContent("mine");

        Path path = directory.resolve("s");
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(UnixDomainSocketAddress.of(path));
            assertThatThrownBy(() -> modeWith(path, Optional.empty())).hasMessageContaining("listens there");
        }
        assertThat(modeWith(path, Optional.empty())).isEqualTo("rw-------");
    }

    @Test
    void drainingGatewayAcceptsUntilItIsReplacedAndLeavesTheNewSocket(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        SocketFile old = SocketFile.bind(path, Optional.empty());
        assertThatThrownBy(() -> modeWith(path, Optional.empty())).hasMessageContaining("listens there");
        old.allowReplacement();
        connect(path, old);

        try (SocketFile next = SocketFile.bind(path, Optional.empty())) {
            old.allowReplacement();
            old.close();
            connect(path, next);
            assertThatThrownBy(() -> modeWith(path, Optional.empty())).hasMessageContaining("listens there");
        }
        assertThat(directory).isEmptyDirectory();
    }

    private static void connect(Path path, SocketFile socket) throws IOException {
        SocketChannel program = SocketChannel.open(UnixDomainSocketAddress.of(path));
        try (program) {
            socket.accept().close();
        }
    }

    private static String modeWith(Path path, Optional<String> group) throws IOException {
        SocketFile socket = SocketFile.bind(path, group);
        try (socket) {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        }
    }
}
