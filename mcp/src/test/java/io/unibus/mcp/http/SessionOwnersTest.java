package io.unibus.mcp.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import java.security.SecureRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SessionOwnersTest {
    private final Endpoint alice = Identity.generate(new SecureRandom()).endpoint();
    private final Endpoint bob = Identity.generate(new SecureRandom()).endpoint();
    private final SessionOwners owners = new SessionOwners(4);

    @Test
    void memberWithManySessionsPushesOutOnlyItsOwnUnusedOnes() {
        owners.bind("a", alice);
        owners.bind("used", bob);
        for (int i = 0; i < 100; i++) {
            owners.bind("b" + i, bob);
            assertThat(owners.admits("used", bob)).isTrue();
        }

        assertThat(owners.admits("a", alice)).isTrue();
        assertThat(IntStream.range(0, 100).filter(i -> owners.admits("b" + i, bob)))
                .containsExactly(98, 99);
    }

    @Test
    void idThatTheServerGivesAgainChangesItsOwner() {
        owners.bind("1", alice);
        owners.bind("1", bob);

        assertThat(owners.admits("1", alice)).isFalse();
        assertThat(owners.admits("1", bob)).isTrue();
    }
}
