package io.unibus.node.bus.system;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/** Sums the traffic of the peers: that of their account, less the hints and taps of the node's own connection. Thread-safe. */
public final class TrafficMeter {
    @GuardedBy("this")
    private AccountTraffic lastOfAccount = AccountTraffic.NONE;

    @GuardedBy("this")
    private AccountTraffic lastOfNode = AccountTraffic.NONE;

    @GuardedBy("this")
    private AccountTraffic sum = AccountTraffic.NONE;

    /** Adds two readings, and returns the sums. These never fall, though the readings are moments apart and can each begin anew. */
    public synchronized AccountTraffic add(AccountTraffic ofAccount, AccountTraffic ofNode) {
        AccountTraffic all = ofAccount.since(lastOfAccount);
        AccountTraffic own = ofNode.since(lastOfNode);
        lastOfAccount = ofAccount;
        lastOfNode = ofNode;
        sum = new AccountTraffic(
                Math.max(0, all.connections() - own.connections()),
                sum.messagesIn() + Math.max(0, all.messagesIn() - own.messagesIn()),
                sum.messagesOut() + Math.max(0, all.messagesOut() - own.messagesOut()),
                sum.bytesIn() + Math.max(0, all.bytesIn() - own.bytesIn()),
                sum.bytesOut() + Math.max(0, all.bytesOut() - own.bytesOut()));
        return sum;
    }
}
