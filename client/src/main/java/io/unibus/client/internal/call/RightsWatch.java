package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.presence.ServiceRights;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Ends the calls for which either side lacks its right. Guarded by the {@link CallLock}. */
final class RightsWatch {
    private final Set<CallerSide> open = new LinkedHashSet<>();

    /** Adds a new call of this client, and returns how many are open. */
    int add(CallerSide call) {
        open.add(call);
        return open.size();
    }

    void remove(CallerSide call) {
        open.remove(call);
    }

    /** Ends a new call if this member may not make it, and returns whether it may. */
    static boolean admit(CallerSide call, OwnRights own) {
        Optional<String> lack = lackOfCaller(call, own);
        lack.ifPresent(text -> call.abort(new CallException(CallException.NOT_ALLOWED, text)));
        return lack.isEmpty();
    }

    /** Judges all calls by a new link. Their handlers may have run, so they do not end as {@code not-allowed}. */
    void review(OwnRights own, Collection<CallChannel> channels) {
        for (CallerSide call : List.copyOf(open)) {
            lackOfCaller(call, own)
                    .or(() -> lackOfWorker(call, own.chain()))
                    .ifPresent(text -> call.abort(new CallException(CallException.REMOVED, text)));
        }
        for (CallChannel channel : channels) {
            MemberRights rights = own.chain().rightsOf(channel.other.address().endpoint());
            for (CallSide side : channel.calls()) {
                if (side instanceof WorkerSide call
                        && !ServiceRights.mayCall(rights, ServiceTable.serviceOf(call.opening()))) {
                    call.abort(new CallException(CallException.REMOVED, "the caller has lost its right to this call"));
                }
            }
        }
    }

    private static Optional<String> lackOfCaller(CallerSide call, OwnRights own) {
        return Optional.of(call.request().service())
                .filter(service -> !ServiceRights.mayCall(own.granted(), service))
                .map(service -> own.missing("call:" + service).detail());
    }

    private static Optional<String> lackOfWorker(CallerSide call, ChainState chain) {
        String service = call.request().service();
        return call.worker()
                .map(InstanceInfo::endpoint)
                .filter(worker -> !ServiceRights.mayServe(chain.rightsOf(worker), service))
                .map(worker -> worker + " has lost the right serve:" + service);
    }
}
