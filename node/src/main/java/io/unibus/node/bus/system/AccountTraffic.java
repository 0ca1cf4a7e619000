package io.unibus.node.bus.system;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.util.List;

/**
 * The traffic between one nats-server and the clients of one account, without that between servers.
 *
 * @param connections the connections that are open now; the other figures are sums since the server's start
 */
public record AccountTraffic(long connections, long messagesIn, long messagesOut, long bytesIn, long bytesOut) {
    public static final AccountTraffic NONE = new AccountTraffic(0, 0, 0, 0, 0);

    /** Reads the answer to a {@code STATZ} request for one account. */
    static AccountTraffic of(JsonValue answer) {
        List<JsonValue> accounts = JsonValueUtils.readArray(JsonValueUtils.readObject(answer, "data"), "account_statz");
        if (accounts.isEmpty()) {
            return NONE;
        }
        JsonValue account = accounts.get(0);
        return new AccountTraffic(
                JsonValueUtils.readLong(account, "conns", 0),
                ofClients(account, "received", "msgs"),
                ofClients(account, "sent", "msgs"),
                ofClients(account, "received", "bytes"),
                ofClients(account, "sent", "bytes"));
    }

    private static long ofClients(JsonValue account, String direction, String unit) {
        JsonValue all = JsonValueUtils.readObject(account, direction);
        return JsonValueUtils.readLong(all, unit, 0)
                - JsonValueUtils.readLong(JsonValueUtils.readObject(all, "routes"), unit, 0);
    }

    /** Reads the answer to a {@code CONNZ} request for one connection. */
    static AccountTraffic ofConnection(JsonValue answer) {
        return JsonValueUtils.readArray(JsonValueUtils.readObject(answer, "data"), "connections").stream()
                .findFirst()
                .map(one -> new AccountTraffic(
                        1,
                        JsonValueUtils.readLong(one, "in_msgs", 0),
                        JsonValueUtils.readLong(one, "out_msgs", 0),
                        JsonValueUtils.readLong(one, "in_bytes", 0),
                        JsonValueUtils.readLong(one, "out_bytes", 0)))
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
