package io.unibus.node.bus.login;

import java.util.function.Consumer;

/** Admits every client at once, with bus-auth {@code off} and {@code soft}. */
public final class OpenLoginPolicy implements LoginPolicy {
    private final Consumer<AuthRequest> observer;

    /** @param observer receives each login after it was answered; must not block */
    public OpenLoginPolicy(Consumer<AuthRequest> observer) {
        this.observer = observer;
    }

    @Override
    public void decide(AuthRequest request, AuthReply reply) {
        reply.allow(BusPermissions.everything());
        if (!request.mayBeReauthentication()) {
            observer.accept(request);
        }
    }

    @Override
    public void recordRemote(AuthRequest request) {}
}
