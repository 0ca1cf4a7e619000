package io.unibus.gateway.port;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** A port in a room, as a listener finds it among the {@link TrustedMembers}. Thread-safe. */
public final class RemotePort {
    private static final ExposeAdvice ADVICE = new ExposeAdvice("unibus port expose", "connection");

    /** Less than a call waits for a node, so that the listener's own outage does not count against its instance. */
    private static final Duration SEARCH_LIMIT = Duration.ofSeconds(25);

    /** A slot is free only a moment after its client has the last byte, and that client may already be back. */
    private static final Duration RELEASE_TIME = Duration.ofMillis(200);

    private final BusRoom room;
    private final PortService service;
    private final TrustedMembers members;
    private final Consumer<String> log;

    @GuardedBy("this")
    private InstanceInfo pinned;

    private RemotePort(
            BusRoom room, PortService service, TrustedMembers members, InstanceInfo first, Consumer<String> log) {
        this.room = room;
        this.service = service;
        this.members = members;
        this.pinned = first;
        this.log = log;
    }

    /**
     * Finds a port in any form. The first search in a room takes a second.
     *
     * @param from the members that may get calls; empty for those that are remembered in the state directory
     * @throws CallException {@code no-worker} when none of them offers it; {@code server-ambiguous}
     */
    public static RemotePort find(
            BusRoom room, String name, List<Endpoint> from, Path stateDirectory, Consumer<String> log) {
        List<PortService> forms = Stream.of(PortService.Form.values())
                .map(form -> new PortService(name, form))
                .toList();
        List<InstanceInfo> offering = room.present().stream()
                .filter(instance -> forms.stream().anyMatch(form -> form.isOfferedBy(instance)))
                .sorted(Comparator.comparing(ProcessTag::of)) // so that a restarted listener finds the same process
                .toList();
        TrustedMembers members = new TrustedMembers(
                from,
                FirstWorkers.of(stateDirectory.resolve("ports"), room.id(), name),
                room::rights,
                forms.stream().map(PortService::service).toList());
        members.choose(() -> offering);
        for (InstanceInfo instance : offering) {
            for (PortService form : forms) {
                if (members.includes(instance) && form.isOfferedBy(instance)) {
                    return new RemotePort(room, form, members, instance, log);
                }
            }
        }
        throw new CallException(CallException.NO_WORKER, notOffered(name, members, offering));
    }

    public BusRoom room() {
        return room;
    }

    public PortService service() {
        return service;
    }

    /** Returns a request that any instance of the trusted members can get. */
    public CallRequest toAnyInstance() {
        return members.request(service.service());
    }

    /**
     * Runs an attempt with a request to this listener's instance. If that instance is gone or does not serve this member, the listener
     * moves to another, and the attempt is repeated. An attempt whose handler may have run is never repeated.
     *
     * @param attempt makes the call and waits for its first part, so that it throws a refusal
     * @throws CallException the last failure, already explained
     */
    public <T> T atPinnedInstance(Function<CallRequest, T> attempt) {
        long start = System.nanoTime();
        Set<String> failed = new HashSet<>();
        while (true) {
            InstanceInfo instance = current(offering());
            try {
                return twiceIfBusy(
                        attempt, toAnyInstance().instance(instance.id()).waitForWorker(false));
            } catch (CallException e) {
                long waited = System.nanoTime() - start;
                if (e.ran() != CallException.Ran.NO
                        || e.code().equals(CallException.BUSY)
                        || waited > SEARCH_LIMIT.toNanos()) {
                    throw explain(e);
                }
                List<InstanceInfo> offering = offering();
                boolean mayReturn = !e.code().equals(CallException.NOT_ALLOWED)
                        && waited < TrustedMembers.RECONNECT_TIME.toNanos()
                        && sameProcess(instance, offering).isPresent();
                if (!mayReturn) {
                    failed.add(instance.id());
                    if (!moveOn(failed, offering)) {
                        throw explain(e);
                    }
                }
            }
        }
    }

    private static <T> T twiceIfBusy(Function<CallRequest, T> attempt, CallRequest request) {
        try {
            return attempt.apply(request);
        } catch (CallException e) {
            if (!e.code().equals(CallException.BUSY)) {
                throw e;
            }
            try {
                Thread.sleep(RELEASE_TIME.toMillis());
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
                throw e;
            }
            return attempt.apply(request);
        }
    }

    private synchronized InstanceInfo current(List<InstanceInfo> offering) {
        pinned = sameProcess(pinned, offering).orElse(pinned);
        return pinned;
    }

    /** Returns the latest instance of the process that an instance belongs to. */
    static Optional<InstanceInfo> sameProcess(InstanceInfo instance, List<InstanceInfo> present) {
        String tag = ProcessTag.of(instance);
        return present.stream()
                .filter(other -> ProcessTag.of(other).equals(tag))
                .reduce((older, newer) -> newer);
    }

    /** Pins an instance that has not failed, unless another thread has done so. Returns false if there is none. */
    private boolean moveOn(Set<String> failed, List<InstanceInfo> offering) {
        Optional<InstanceInfo> next = offering.stream()
                .filter(other -> members.includes(other) && !failed.contains(other.id()))
                .reduce((older, newer) -> newer);
        synchronized (this) {
            if (!failed.contains(pinned.id())) {
                return true;
            }
            pinned = next.orElse(pinned);
        }
        next.ifPresent(instance -> log.accept("new connections go to another instance of " + service.name()
                + ", run by " + PortService.memberOf(instance)));
        return next.isPresent();
    }

    private List<InstanceInfo> offering() {
        return offering(service);
    }

    private List<InstanceInfo> offering(PortService form) {
        try {
            return room.present().stream().filter(form::isOfferedBy).toList();
        } catch (UnreachableException e) {
            return List.of();
        }
    }

    /** Returns the failure of a call with what a user can do about it. */
    public CallException explain(CallException failure) {
        if (failure.getCause() instanceof UnreachableException cause) {
            return new CallException(
                    failure.code(),
                    "`unibus port connect` reaches no node of the bus (" + cause.getMessage()
                            + "): check this machine's network, and `unibus status`");
        }
        return ADVICE.explain(
                failure,
                service.name(),
                () -> changedForm().orElseGet(() -> notOffered(service.service(), members, offering())));
    }

    private Optional<String> changedForm() {
        return Stream.of(PortService.Form.values())
                .filter(form -> form != service.form())
                .map(form -> new PortService(service.name(), form))
                .filter(other -> offering(other).stream().anyMatch(members::includes))
                .findFirst()
                .map(other -> service.service() + " is now offered as " + other.service()
                        + ": restart `unibus port connect`");
    }

    private static String notOffered(String name, TrustedMembers members, List<InstanceInfo> offering) {
        return members.warnOfStrangers(name, offering).orElse("nobody answers for " + name + ": " + ADVICE.toStart());
    }
}
