package io.unibus.cluster.failover;

import io.nats.client.Connection;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.History;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Operation;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.User;
import io.unibus.store.Store;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import java.util.function.BooleanSupplier;

/**
 * The replicated store in this process, opened over the server of one node, as that node opens it. Closed by whoever
 * made it.
 */
final class StoreOfNode implements AutoCloseable {
    static final String REFUSED = "quorum-unconfirmed";

    private final int node;
    private final Connection connection;
    private final Store store;

    private StoreOfNode(int node, Connection connection, Store store) {
        this.node = node;
        this.connection = connection;
        this.store = store;
    }

    static StoreOfNode of(Cluster cluster, ClusterNode node) {
        Connection connection = ControlLogin.to(node.nats(), cluster.key());
        JetStreamStoreOptions options =
                JetStreamStoreOptions.of("test-on-" + node.name(), Judge.OP_TIMEOUT, Judge.MAX_STALENESS);
        return new StoreOfNode(node.number(), connection, JetStreamStore.open(() -> connection, options));
    }

    /** Asks whether there is an admin, and adds the answer to the history. */
    void askForAdmin(Endpoint user, History history) {
        ask("hasAdmin", user, history, store::hasAdmin);
    }

    /** Asks whether a user is active, as the control plane decides it, and adds the answer to the history. */
    void askForUser(Endpoint user, History history) {
        ask("isAuthorized", user, history, () -> isActive(user));
    }

    private void ask(String question, Endpoint user, History history, BooleanSupplier answer) {
        long begin = System.nanoTime();
        String said = said(answer);
        history.add(new Operation(question, user, node, "", begin, System.nanoTime(), 0, said));
    }

    private static String said(BooleanSupplier answer) {
        try {
            return answer.getAsBoolean() ? Operation.OK : "no";
        } catch (QuorumUnconfirmedException e) {
            return REFUSED;
        } catch (StoreException e) {
            return e.toString();
        }
    }

    boolean isActive(Endpoint user) {
        return store.findUser(user).map(User::isActive).orElse(true);
    }

    /** Returns whether the store answers now. */
    boolean isServing() {
        return said(store::hasAdmin).equals(Operation.OK);
    }

    @Override
    public void close() {
        store.close();
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
