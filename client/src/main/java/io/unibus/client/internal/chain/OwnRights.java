package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;

/** The rights of this identity after a link, and the errors for what it may not do. */
public record OwnRights(ChainState chain, Endpoint self) {
    public static final String MISSING = "right-missing";

    public MemberRights granted() {
        return chain.rightsOf(self);
    }

    public boolean onlyReads() {
        return granted().equals(MemberRights.READ);
    }

    public void requireSend() {
        if (!granted().maySend()) {
            throw missing("send");
        }
    }

    public void requireCall(String service) {
        if (!granted().mayCall(service)) {
            throw missing("call:" + service);
        }
    }

    public void requireServe(String service) {
        if (!granted().mayServe(service)) {
            throw missing("serve:" + service);
        }
    }

    public ProblemException missing(String right) {
        return new ProblemException(
                403,
                MISSING,
                "You lack the right " + right + " in room " + chain.subject() + ", where you may only "
                        + granted().textIn(chain.policy()) + ". An owner grants it with `unibus room allow`.");
    }
}
