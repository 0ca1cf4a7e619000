package io.unibus.node.http.bus;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAddressTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | 192.0.2.1            | 192.0.2.1
            127.0.0.1 | 192.0.2.9, 192.0.2.1 | 192.0.2.1
            ::1       | 2001:db8::1          | 2001:db8::1
            127.0.0.1 | ::ffff:192.0.2.1     | 192.0.2.1
            192.0.2.5 | 192.0.2.1            | 192.0.2.5
            127.0.0.2 | localhost            | 127.0.0.2
            127.0.0.1 | 1:2:3                | 127.0.0.1
            127.0.0.1 | ''                   | 127.0.0.1
            """)
    void onlyAProxyOnThisHostIsBelieved(String source, String forwardedFor, String client) throws UnknownHostException {
        assertThat(ClientAddress.of(InetAddress.getByName(source), forwardedFor))
                .isEqualTo(InetAddress.getByName(client));
    }
}
