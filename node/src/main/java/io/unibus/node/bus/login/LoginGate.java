package io.unibus.node.bus.login;

import io.unibus.store.kv.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Lets logins through to another policy, unless the node has stopped serving peers. Thread-safe. */
public final class LoginGate implements LoginPolicy {
    /** The ways in which the gate treats logins. */
    public enum State {
        OPEN,
        /** Logins are held until the next state. */
        PAUSED,
        /** Logins are refused, which tells clients to give up. */
        CLOSED
    }

    /** Limits the held logins. Further ones get no answer, and their clients try again. */
    private static final int MAX_HELD = 10_000;

    private record Login(AuthRequest request, AuthReply reply, Deadline end) {}

    private final LoginPolicy policy;
    private final Duration holdLimit;
    private final LongSupplier nanoTime;
    private final List<Login> held = new ArrayList<>();
    private State state = State.OPEN;

    /** @param holdLimit the time after which the server has given up a login */
    public LoginGate(LoginPolicy policy, Duration holdLimit, LongSupplier nanoTime) {
        this.policy = policy;
        this.holdLimit = holdLimit;
        this.nanoTime = nanoTime;
    }

    /** Sets the state, and forgets expired logins. When this returns, no login is being admitted in the earlier one. */
    public void set(State next) {
        List<Login> waiting;
        synchronized (this) {
            held.removeIf(login -> login.end().hasPassed());
            if (state == next) {
                return;
            }
            state = next;
            waiting = List.copyOf(held);
            held.clear();
        }
        waiting.forEach(login -> decide(login.request(), login.reply()));
    }

    /** Returns the number of held logins. */
    public synchronized int waiting() {
        return held.size();
    }

    public synchronized State state() {
        return state;
    }

    @Override
    public void decide(AuthRequest request, AuthReply reply) {
        Login login = new Login(request, reply, Deadline.in(holdLimit, nanoTime));
        if (passes(login)) {
            policy.decide(request, new GatedReply(login));
        }
    }

    @Override
    public void recordRemote(AuthRequest request) {
        policy.recordRemote(request);
    }

    /** Returns whether a login may go on; holds or refuses it otherwise. */
    private synchronized boolean passes(Login login) {
        if (state == State.OPEN) {
            return true;
        }
        if (state == State.CLOSED || login.request().mayBeReauthentication()) { // the server blocks on the latter
            login.reply()
                    .refuse(
                            state == State.CLOSED
                                    ? "this node is migrated to a cluster"
                                    : "this node serves no peers now");
        } else if (held.size() < MAX_HELD) {
            held.add(login);
        }
        return false;
    }

    /** Checks the gate again when the policy has decided, which may be much later. */
    private final class GatedReply implements AuthReply {
        private final Login login;

        GatedReply(Login login) {
            this.login = login;
        }

        @Override
        public void allow(BusPermissions permissions) {
            synchronized (LoginGate.this) {
                if (passes(login)) {
                    login.reply().allow(permissions);
                }
            }
        }

        @Override
        public void refuse(String reason) {
            login.reply().refuse(reason);
        }
    }
}
