package io.unibus.client.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.presence.CallLock;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.presence.ServiceRights;
import io.unibus.client.internal.receive.LaneReports;
import io.unibus.client.internal.relay.ChangingService;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import io.unibus.protocol.message.MessageLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The services of this client in a room: takes or refuses their calls, and runs the handlers. Thread-safe. */
final class ServiceTable {
    /** The memory of ended calls that one member has not acknowledged, from which on its next call is {@code busy}. */
    private static final long MAX_HELD_BYTES = 16 << 20;

    private static final int CALL_OVERHEAD = 1_024;

    private final CallLock lock;
    private final PresenceClock clock;
    private final PresenceAnnouncer announcer;
    private final Runnable flush;
    private final LaneReports reports;
    private final Supplier<ChainState> latest;

    @GuardedBy("lock")
    private final Map<String, Service> services = new HashMap<>();

    @GuardedBy("lock")
    private final Map<Endpoint, Long> heldBytes = new HashMap<>();

    /** The running handlers and the unacknowledged replies for which a closing client waits. */
    @GuardedBy("lock")
    private int unfinished;

    private final class Service implements ServiceHandle, ChangingService {
        volatile ServiceOffer offer;
        final CallHandler handler;
        Announcement.Service announced;
        final ServiceSlots slots;
        final Optional<ServiceBuffers> buffers;

        Service(ServiceOffer offer, CallHandler handler) {
            this.offer = offer;
            this.handler = handler;
            this.slots = new ServiceSlots(clock, offer.concurrency());
            this.buffers =
                    offer.bufferLimit().stream().mapToObj(ServiceBuffers::new).findAny();
            this.announced = new Announcement.Service(offer.name(), offer.description(), offer.concurrency(), false);
        }

        @Override
        public boolean awaitIdle(Duration limit) {
            return clock.runtime().await(this::isIdle, limit);
        }

        @Override
        public void setConcurrency(int handlers) {
            int capacity = MessageLimits.requireCapacity(handlers);
            synchronized (lock) {
                if (equals(services.get(offer.name()))) {
                    announced = announcer.resize(announced, capacity);
                    slots.resize(capacity);
                }
            }
            flush.run();
        }

        @Override
        public void allowAs(ServiceOffer other) {
            offer = other;
        }

        private boolean isIdle() {
            synchronized (lock) {
                return slots.isIdle();
            }
        }

        @Override
        public void close() {
            withdraw();
            flush.run();
        }

        boolean isHidden() {
            return ServiceRights.isHidden(offer.name());
        }

        void withdraw() {
            synchronized (lock) {
                if (services.remove(offer.name(), this)) {
                    announcer.remove(announced);
                    slots.close();
                }
            }
        }
    }

    ServiceTable(
            PresenceClock clock,
            PresenceAnnouncer announcer,
            Runnable flush,
            LaneReports reports,
            Supplier<ChainState> latest) {
        this.latest = latest;
        this.clock = clock;
        this.lock = clock.lock();
        this.announcer = announcer;
        this.flush = flush;
        this.reports = reports;
    }

    ServiceHandle add(ServiceOffer offer, CallHandler handler) {
        synchronized (lock) {
            Service service = new Service(offer, handler);
            announcer.add(service.announced);
            services.put(offer.name(), service);
            return service;
        }
    }

    private static boolean isTicket(CallMessage.Open opening) {
        return opening.service().equals(ServiceSlots.TICKET_SERVICE)
                && opening.headers().containsKey(ServiceSlots.TICKET_HEADER);
    }

    /** Returns the service that an opening calls, or waits for. */
    static String serviceOf(CallMessage.Open opening) {
        return isTicket(opening) ? opening.headers().getOrDefault(ServiceSlots.TICKET_HEADER, "") : opening.service();
    }

    /** Takes no further call, except for hidden services. */
    void clear() {
        synchronized (lock) {
            services.values().stream().filter(service -> !service.isHidden()).forEach(service -> service.slots.close());
            services.values().removeIf(service -> !service.isHidden());
        }
    }

    void withdrawHidden() {
        synchronized (lock) {
            services.values().stream().filter(Service::isHidden).toList().forEach(Service::withdraw);
        }
    }

    void tick(long now) {
        synchronized (lock) {
            services.values().forEach(service -> service.slots.tick(now));
        }
    }

    /** Returns whether no handler runs, and all callers have their replies. */
    boolean isIdle() {
        synchronized (lock) {
            return unfinished == 0;
        }
    }

    /**
     * Starts the handler of a call, or refuses it.
     *
     * @param isCrowded whether the caller is one of too many instances of its endpoint
     */
    void admit(WorkerSide call, boolean isCrowded) {
        synchronized (lock) {
            boolean isTicket = isTicket(call.opening());
            String name = serviceOf(call.opening());
            Endpoint caller = call.caller().endpoint();
            Service service = services.get(name);
            if (heldBytes.getOrDefault(caller, 0L) > MAX_HELD_BYTES) {
                String text = "the worker holds too many replies that this member has not fetched";
                reportRefusal(name, caller, CallException.BUSY);
                call.detach(id -> Optional.of(new CallMessage.End(id, 1, CallException.BUSY, text)));
            } else if (service == null) {
                refuse(call, name, CallException.UNKNOWN_SERVICE, "the worker no longer offers " + name);
            } else if (!ServiceRights.mayCall(latest.get().rightsOf(caller), name)) {
                refuse(call, name, CallException.NOT_ALLOWED, caller + " lacks the right call:" + name);
            } else if (!service.offer.allows(caller)) {
                refuse(call, name, CallException.NOT_ALLOWED, "the worker does not offer " + name + " to " + caller);
            } else if (isCrowded) {
                refuse(
                        call,
                        name,
                        CallException.BUSY,
                        "too many instances of " + caller + " have called lately: try again later");
            } else if (isTicket ? !service.slots.await(call) : !service.slots.take(call.caller())) {
                refuse(call, name, CallException.BUSY, "all workers of " + name + " are busy: try again later");
            } else if (!isTicket) {
                count(call, 1);
                service.buffers.ifPresent(buffers -> buffers.add(call));
                clock.runtime().executor(ClientRuntime.Work.CALLS).execute(() -> run(service, call));
            }
        }
    }

    @GuardedBy("lock")
    private void refuse(WorkerSide call, String service, String code, String text) {
        reportRefusal(service, call.caller().endpoint(), code);
        finish(call, code, text);
    }

    private void reportRefusal(String service, Endpoint caller, String code) {
        if (!ServiceRights.isHidden(service)) {
            reports.callRefused(service, caller, code);
        }
    }

    @GuardedBy("lock")
    private void count(WorkerSide call, int change) {
        unfinished += ServiceRights.isHidden(call.opening().service()) ? 0 : change;
    }

    private void run(Service service, WorkerSide call) {
        boolean isWanted;
        synchronized (lock) {
            isWanted = !call.isOver();
            call.runOn(Thread.currentThread());
        }
        Optional<Throwable> thrown = isWanted ? handle(service.handler, call) : Optional.empty();
        Optional<CallException> error = thrown.map(HandlerErrors::errorFor);
        synchronized (lock) {
            call.runOn(null);
            Thread.interrupted();
            service.slots.release(); // before the end goes out, so that the caller's next call finds the place free
            count(call, -1);
            service.buffers.ifPresent(buffers -> buffers.remove(call));
            isWanted = !call.isOver();
            if (isWanted) {
                finish(
                        call,
                        error.map(CallException::code).orElse(""),
                        error.map(CallException::getMessage).orElse(""));
            }
        }
        flush.run();
        clock.runtime().signal();
        if (isWanted) {
            thrown.filter(failure -> !HandlerErrors.isChosen(failure)).ifPresent(reports::handlerFailed);
        }
    }

    private Optional<Throwable> handle(CallHandler handler, WorkerSide call) {
        WorkerHandle handle = new WorkerHandle(call, flush);
        try {
            try {
                handler.handle(handle);
            } finally {
                handle.flushOutput();
            }
            return Optional.empty();
        } catch (Throwable e) {
            return Optional.of(e);
        }
    }

    @GuardedBy("lock")
    private void finish(WorkerSide call, String code, String text) {
        Endpoint caller = call.caller().endpoint();
        long held = CALL_OVERHEAD
                + CallMessageCodec.lengthBound(call.opening())
                + call.out.heldBytes()
                - call.out.borrowedBytes();
        heldBytes.merge(caller, held, Long::sum);
        count(call, 1);
        call.finish(code, text.substring(0, Math.min(text.length(), MessageLimits.MAX_TEXT_LENGTH)), () -> {
            synchronized (lock) {
                heldBytes.computeIfPresent(caller, (same, sum) -> sum == held ? null : sum - held);
                count(call, -1);
            }
            clock.runtime().signal();
        });
    }
}
