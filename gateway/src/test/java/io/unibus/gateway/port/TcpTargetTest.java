package io.unibus.gateway.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TcpTargetTest {
    @Test
    void targetIsAHostAndAPort() {
        assertThat(TcpTarget.parse("[::1]:5432")).isEqualTo(new TcpTarget("[::1]", 5432));
        assertThat(TcpTarget.parse("my_db.internal:1")).isEqualTo(new TcpTarget("my_db.internal", 1));
        for (String text :
                List.of("", "5432", ":5432", "db", "db:0", "db:65536", "::1:5432", "tcp://db:1", "me:secret@db:1")) {
            assertThatThrownBy(() -> TcpTarget.parse(text))
                    .hasMessageContaining("not HOST:PORT")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void eachAddressIsTried() throws IOException {
        InetAddress listening = InetAddress.getByAddress(new byte[] {127, 0, 41, 1});
        InetAddress refusing = InetAddress.getByAddress(new byte[] {127, 0, 41, 2});
        try (ServerSocket server = new ServerSocket(0, 1, listening);
                SocketChannel socket =
                        new TcpTarget("db", server.getLocalPort()).connect(List.of(refusing, listening))) {
            assertThat(socket.getRemoteAddress()).isEqualTo(server.getLocalSocketAddress());
        }
    }
}
