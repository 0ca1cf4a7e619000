package io.unibus.node.bus;

import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import java.util.List;

/** The keys of the node's own user in each of the {@link BusAccounts}, and the key that signs the admissions of peers. */
record OwnKeys(BusKeys sys, BusKeys control, BusKeys history, BusKeys peers, BusKeys issuer) {
    static OwnKeys of(ClusterKey key) {
        return new OwnKeys(
                BusKeys.user(key, BusAccounts.SYS),
                BusKeys.user(key, BusAccounts.CONTROL),
                BusKeys.user(key, BusAccounts.HISTORY),
                BusKeys.user(key, BusAccounts.PEERS),
                BusKeys.admissionIssuer(key));
    }

    List<String> publicKeysOfUsers() {
        return List.of(sys.publicKey(), control.publicKey(), history.publicKey(), peers.publicKey());
    }
}
