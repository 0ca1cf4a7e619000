package io.unibus.gateway.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.protocol.Endpoint;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RemotePortTest {
    @Test
    void nextInstanceOfAProcessHasItsTagAndItsMember() {
        Endpoint bob = Identity.generate(new SecureRandom()).endpoint();
        Endpoint carol = Identity.generate(new SecureRandom()).endpoint();
        InstanceInfo yesterday = instance("1", bob, "a");
        InstanceInfo today = instance("2", bob, "a");

        assertThat(RemotePort.sameProcess(
                        yesterday, List.of(yesterday, today, instance("3", bob, "b"), instance("4", carol, "a"))))
                .contains(today);
    }

    private static InstanceInfo instance(String id, Endpoint member, String tag) {
        return new InstanceInfo(
                id, member, Optional.empty(), List.of(new ServiceInfo("port-process/" + tag, "", 1, false)), false);
    }
}
