package io.unibus.node.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Endpoint;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LastOwnerCheckTest {
    private final List<String> notices = new ArrayList<>();

    @Test
    void nobodyIsRevokedWhileTheRoomsCannotBeReadForAMoment() {
        for (RuntimeException failure : List.of(
                new StoreUnavailableException("no answer in time", null),
                new UnreachableException("no answer in time"),
                new ProblemException(503, "store-unavailable", "Try again."))) {
            assertThatThrownBy(() -> checkWith(failure)).isSameAs(failure);
        }
        assertThat(notices).hasSize(3).allMatch(notice -> notice.contains("--force"));
    }

    @Test
    void damageHoldsUpNoRevocation() {
        checkWith(new StoreUnusableException("a room is damaged", null));

        assertThat(notices).isEmpty();
    }

    private void checkWith(RuntimeException failure) {
        LastOwnerCheck check = new LastOwnerCheck(
                user -> {
                    throw failure;
                },
                notices::add);
        check.requireOtherOwners(() -> Endpoint.ofPublicKey(new byte[32]));
    }
}
