package io.unibus.node.http.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class AddressQuotaTest {
    private final AddressQuota quota = new AddressQuota(10);

    private boolean take(String client, long amount) throws UnknownHostException {
        return quota.take(InetAddress.getByName(client), amount);
    }

    @Test
    void oneAddressLeavesTheRestToOthers() throws UnknownHostException {
        assertThat(take("192.0.2.1", 10)).isTrue();
        assertThat(take("192.0.2.1", 1)).isFalse();
        assertThat(take("192.0.2.2", 10)).isTrue();
        quota.release(InetAddress.getByName("192.0.2.1"), 4);
        assertThat(take("192.0.2.1", 5)).isFalse();
        assertThat(take("192.0.2.1", 4)).isTrue();
    }

    @Test
    void aNetworkOfIpv6IsOneAddress() throws UnknownHostException {
        assertThat(take("2001:db8::1", 10)).isTrue();
        assertThat(take("2001:db8::2", 1)).isFalse();
        assertThat(take("2001:db8:0:1::1", 10)).isTrue();
    }

    /** All clients of a proxy come from there. */
    @Test
    void thisHostIsNotLimited() throws UnknownHostException {
        assertThat(take("127.0.0.1", 1_000)).isTrue();
        assertThat(take("::1", 1_000)).isTrue();
    }
}
