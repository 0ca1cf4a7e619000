package io.unibus.node.bus.system;

import io.unibus.store.nats.ServerJson;
import java.util.List;

/**
 * The traffic between one nats-server and the clients of one account, without that between servers.
 *
 * @param connections the connections that are open now; the other figures are sums since the server's start
 */
public record AccountTraffic(long connections, long messagesIn, long messagesOut, long bytesIn, long bytesOut) {
    public static final AccountTraffic NONE = new AccountTraffic(0, 0, 0, 0, 0);

    /** Reads the answer to a {@code STATZ} request for one account. */
    static AccountTraffic of(ServerJson answer) {
        List<ServerJson> accounts = answer.object("data").objects("account_statz");
        if (accounts.isEmpty()) {
            return NONE;
        }
        ServerJson account = accounts.get(0);
        return new AccountTraffic(
                account.number("conns"),
                ofClients(account, "received", "msgs"),
                ofClients(account, "sent", "msgs"),
                ofClients(account, "received", "bytes"),
                ofClients(account, "sent", "bytes"));
    }

    private static long ofClients(ServerJson account, String direction, String unit) {
        ServerJson all = account.object(direction);
        return all.number(unit) - all.object("routes").number(unit);
    }

    /** Reads the answer to a {@code CONNZ} request for one connection. */
    static AccountTraffic ofConnection(ServerJson answer) {
        return answer.object("data").objects("connections").stream()
                .findFirst()
                .map(one -> new AccountTraffic(
                        1,
                        one.number("in_msgs"),
                        one.number("out_msgs"),
                        one.number("in_bytes"),
                        one.number("out_bytes")))
                .orElse(NONE);
    }

    /** Returns the traffic since an earlier reading; all of it if the server has restarted meanwhile. */
    public AccountTraffic since(AccountTraffic earlier) {
        AccountTraffic grown = new AccountTraffic(
                connections,
                messagesIn - earlier.messagesIn,
                messagesOut - earlier.messagesOut,
                bytesIn - earlier.bytesIn,
                bytesOut - earlier.bytesOut);
        return grown.messagesIn < 0 || grown.messagesOut < 0 || grown.bytesIn < 0 || grown.bytesOut < 0 ? this : grown;
    }
}
