package io.unibus.client.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.presence.AnnouncementCipher;
import io.unibus.client.internal.presence.CallLock;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.JobPresence;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.presence.PresenceWatchers;
import io.unibus.client.internal.presence.ServiceRights;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.WindowBudget;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.InstanceKey;
import io.unibus.protocol.message.Announcement;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * The calls and the presence of this client in an encrypted room. It begins with their first use, so that other rooms cost
 * nothing. Thread-safe; closed by its room.
 */
public final class RoomCalls {
    /** The number of instances of one endpoint with a channel, beyond which the calls of further ones are {@code busy}. */
    static final int MAX_CALLING_INSTANCES = InstanceRoster.MAX_KNOWN / 2;

    private static final Duration LINK_LIMIT = Duration.ofSeconds(5);

    /** The number of open calls beyond which a new one is probably part of a burst, and worth a change of threads. */
    private static final int BURST_CALLS = 8;

    private final RightsWatch openCalls = new RightsWatch();
    private final CallContext parts;
    private final CallLock lock = new CallLock();
    private final PresenceClock clock;
    private final PresenceWatchers watchers;
    private final InstanceRoster roster;
    private final CallSubjects subjects;
    private final LocalInstances instances;
    private final PresenceAnnouncer announcer;
    private final AnnouncementCipher announcements;
    private final CallTransmitter transmitter;
    private final CallReceiver receiver;
    private final WorkerChooser chooser;
    private final ServiceTable services;

    @GuardedBy("lock")
    private Optional<BusLink> lastLink = Optional.empty();

    @GuardedBy("lock")
    private Optional<CallException> closed = Optional.empty();

    public RoomCalls(CallContext parts) {
        Supplier<ChainState> latest = parts.epochs()::sealingState;
        this.parts = parts;
        this.clock = new PresenceClock(parts.runtime(), lock, this::tick, this::flush);
        this.watchers = new PresenceWatchers(parts.runtime(), parts.reports()::handlerFailed, parts.onFailure());
        this.roster = new InstanceRoster(clock, latest, watchers::tell);
        this.subjects = new CallSubjects(parts.epochs().room(), parts.session(), this::wake);
        LocalInstance first = newInstance();
        this.instances = new LocalInstances(clock, first, this::nextInstance, over -> subjects.remove(over.inbox));
        this.announcer = new PresenceAnnouncer(clock, roster, first.address());
        this.announcements = new AnnouncementCipher(parts.epochs(), parts.signer(), parts.runtime());
        this.transmitter = new CallTransmitter(clock, announcer, announcements, latest, this::link, this::arrived);
        this.chooser = new WorkerChooser(
                clock,
                roster,
                announcer,
                instances,
                this::link,
                this::isVerifying,
                parts.session()::hasJustReconnected);
        this.services = new ServiceTable(clock, announcer, this::flush, parts.reports(), latest);
        this.receiver = new CallReceiver(parts, clock, announcements, roster, announcer, instances, new Events());
    }

    /** Subscribes on the bus. */
    public void start() {
        synchronized (lock) {
            subjects.add(BusSubjects.announcements(parts.epochs().room()), message -> arrived(message.bytes()));
            listen(instances.current());
            clock.wakeAt(clock.now());
        }
    }

    private LocalInstance newInstance() {
        SecureRandom random = parts.signer().random();
        InstanceKey key =
                InstanceKey.generate(parts.epochs().room(), parts.signer().endpoint(), random);
        return new LocalInstance(key, clock, new Events(), random);
    }

    private LocalInstance nextInstance() {
        LocalInstance next = newInstance();
        listen(next);
        announcer.replace(next.address());
        return next;
    }

    private void listen(LocalInstance instance) {
        subjects.add(instance.inbox, message -> arrived(message.bytes()));
        subjects.add(instance.inbox + ".*", message -> bounced(instance, message.id()));
    }

    private final class Events implements CallChannel.Owner, CallReceiver.Listener {
        @Override
        public void announced() {
            chooser.review();
        }

        @Override
        public void frameHandled() {
            flush();
        }

        @Override
        public void ready(CallChannel channel) {
            transmitter.ready(channel);
        }

        @Override
        public boolean hasWorkerFor(CallerSide call) {
            return chooser.hasWorkerFor(call);
        }

        @Override
        public WindowBudget budget() {
            return parts.windows();
        }

        @Override
        public void opened(CallChannel channel, WorkerSide call) {
            int count = instances.current().channelsOf(call.caller().endpoint());
            services.admit(call, Math.min(channel.rank, count) > MAX_CALLING_INSTANCES);
        }
    }

    private void arrived(byte[] frame) {
        receiver.arrived(frame);
    }

    private boolean isVerifying() {
        return receiver.isVerifying();
    }

    private void bounced(LocalInstance instance, String replySubject) {
        synchronized (lock) {
            instance.channels().forEach(channel -> channel.bounced(replySubject));
        }
        flush();
    }

    private Optional<BusLink> link() {
        return parts.permit().get().filter(subjects::areGrantedOn);
    }

    private void flush() {
        transmitter.flush();
    }

    private void tick() {
        long now = clock.now();
        roster.tick(now);
        instances.tick(now);
        announcer.tick(now);
        services.tick(now);
        chooser.review();
    }

    /** Sends what has waited for the link or the chain. Never blocks. */
    public void wake() {
        synchronized (lock) {
            Optional<BusLink> link = link();
            if (link.isPresent() && lastLink.isPresent() && !link.equals(lastLink)) {
                announcer.reconnected();
                chooser.reconnected();
                instances.channels().forEach(CallChannel::reconnected);
            }
            lastLink = link.isPresent() ? link : lastLink;
            chooser.review();
        }
        flush();
        parts.runtime().signal();
    }

    /** Ends the calls that the chain no longer permits, and the room if this client offers what it no longer may. Never blocks. */
    public void chainFetched() {
        Optional<ProblemException> lostOffer;
        synchronized (lock) {
            ChainState state = parts.epochs().sealingState();
            roster.tick(clock.now());
            for (CallChannel channel : instances.channels()) {
                Endpoint other = channel.other.address().endpoint();
                if (channel.hasCalls() && state.member(other).isEmpty()) {
                    channel.abortAll(new CallException(CallException.REMOVED, other + " is no longer a member"));
                }
            }
            if (state.rights().isPresent()) {
                roster.applyRights();
                openCalls.review(parts.epochs().ownRights(), instances.channels());
            }
            lostOffer = announcer.offered().stream()
                    .flatMap(service -> refusalOf(service).stream())
                    .findFirst();
            receiver.chainFetched();
        }
        lostOffer.ifPresent(parts.onFailure());
        wake();
    }

    private Optional<ProblemException> refusalOf(Announcement.Service service) {
        return Optional.of(parts.epochs().ownRights())
                .filter(own -> !ServiceRights.mayOffer(own.granted(), service))
                .map(own -> own.missing("serve:" + service.name()));
    }

    private void requireRight(ServiceOffer offer, boolean takesJobs) {
        refusalOf(new Announcement.Service(offer.name(), "", 1, takesJobs)).ifPresent(refusal -> {
            throw refusal;
        });
    }

    /** Offers a service, and waits until that was announced, for some seconds at most. */
    public ServiceHandle serve(ServiceOffer offer, CallHandler handler) {
        if (offer.rateLimit().isPresent()) {
            throw new MalformedException(
                    "rate-limit", "it applies to the jobs of a queue: limit calls by their concurrency");
        }
        ServiceHandle service = whileOpen(() -> {
            requireRight(offer, /* takesJobs= */ false);
            return services.add(offer, handler);
        });
        parts.runtime().await(this::hasSentAll, LINK_LIMIT);
        return service;
    }

    /** Offers a {@linkplain ServiceRights#isHidden(String) hidden} service until all calls end. It does not wait for the link. */
    public void serveHidden(ServiceOffer offer, CallHandler handler) {
        whileOpen(() -> services.add(offer, handler));
    }

    /** Returns whether a member offers a hidden service, as far as is known now. */
    public boolean knowsOffer(Endpoint member, String service) {
        synchronized (lock) {
            return roster.present().stream()
                    .anyMatch(one -> one.address().endpoint().equals(member) && one.offersHidden(service));
        }
    }

    /** Announces that this client works on the jobs of a service. */
    public JobPresence announceJobs(ServiceOffer offer) {
        Announcement.Service service =
                new Announcement.Service(offer.name(), offer.description(), offer.concurrency(), true);
        return whileOpen(() -> {
            requireRight(offer, /* takesJobs= */ true);
            announcer.add(service);
            return new JobPresence(lock, announcer, service, this::flush);
        });
    }

    private <T> T whileOpen(Supplier<T> change) {
        T result;
        synchronized (lock) {
            if (closed.isPresent()) {
                throw new ClientClosedException(closed.get().getMessage());
            }
            result = change.get();
        }
        flush();
        return result;
    }

    /** Makes a call, and waits for its whole reply. */
    public CallReply request(CallRequest request) {
        return begin(request, Optional.of(new WholeBody(WholeBody.ANY_LENGTH)), true, call -> {})
                .awaitReply();
    }

    /** Makes a call whose whole reply completes a future, on a thread of the client. Completing that earlier cancels the call. */
    public CompletableFuture<CallReply> requestAsync(CallRequest request, IntPredicate mayHold) {
        CompletableFuture<CallReply> result = new CompletableFuture<>();
        CallerHandle handle = begin(
                request,
                Optional.of(new WholeBody(mayHold)),
                true,
                call -> parts.runtime()
                        .executor(ClientRuntime.Work.CALLS)
                        .execute(() -> call.failure()
                                .ifPresentOrElse(result::completeExceptionally, () -> result.complete(call.reply()))));
        result.exceptionally(failure -> {
            handle.cancel();
            return null;
        });
        return result;
    }

    /** @param finishes whether the request's body is all that this side sends */
    public OutgoingCall open(CallRequest request, boolean finishes) {
        return begin(request, Optional.empty(), finishes, call -> {});
    }

    /** Opens a call, and reports its end with its failure on a thread of the client. */
    public OutgoingCall open(CallRequest request, boolean finishes, Consumer<Optional<Throwable>> onEnd) {
        return begin(
                request,
                Optional.empty(),
                finishes,
                call -> parts.runtime()
                        .executor(ClientRuntime.Work.CALLS)
                        .execute(() -> onEnd.accept(call.failure().map(Throwable.class::cast))));
    }

    private CallerHandle begin(
            CallRequest request, Optional<WholeBody> reply, boolean finishes, Consumer<CallerSide> onEnd) {
        CallerSide call = new CallerSide(clock, request, reply, chooser::seek, ended -> {
            openCalls.remove(ended);
            chooser.ended(ended);
            onEnd.accept(ended);
        });
        call.addBody(finishes && request.source().isEmpty());
        CallerHandle handle = whileOpen(() -> {
            boolean isBurst = openCalls.add(call) > BURST_CALLS;
            if (RightsWatch.admit(call, parts.epochs().ownRights())) {
                chooser.seek(call);
            }
            if (isBurst) {
                transmitter.defer();
            }
            return new CallerHandle(call, this::flush);
        });
        request.source()
                .ifPresent(source -> parts.runtime()
                        .executor(ClientRuntime.Work.CALLS)
                        .execute(() -> handle.sendAll(source, finishes)));
        return handle;
    }

    private String whyNotPermitted() {
        boolean isConnected = parts.session().link().isPresent();
        return parts.runtime()
                .retries()
                .describeOr(isConnected ? "the bus has not granted the room" : "no node answers");
    }

    /** Becomes present, and returns who is. The first time, waits until the others have had a second to answer. */
    public List<InstanceInfo> present() {
        if (!awaitRollCall(announcer::appear)) {
            throw new UnreachableException(
                    "cannot ask who is in room " + parts.epochs().room() + ": " + whyNotPermitted());
        }
        return known();
    }

    /** Returns who is {@link #present}, without appearing. It is empty during and just after an outage, when some may be missing. */
    public Optional<List<InstanceInfo>> survey() {
        boolean hasHeardAll = awaitRollCall(announcer::callRoll)
                && parts.session().link().isPresent()
                && !parts.session().hasJustReconnected();
        return hasHeardAll ? Optional.of(known()) : Optional.empty();
    }

    /** Waits until the others have had time to answer the first question. Returns false if that cannot be sent. */
    private boolean awaitRollCall(Runnable ask) {
        var unused = whileOpen(() -> {
            ask.run();
            return true;
        });
        if (!parts.runtime().await(() -> rollCalledAt() != PresenceClock.NEVER, LINK_LIMIT)) {
            return false;
        }
        Duration left = WorkerChooser.ANSWER_TIME.minusNanos(clock.now() - rollCalledAt());
        if (!left.isNegative()) {
            unused =
                    parts.runtime().await(() -> false, left) || parts.runtime().await(() -> !isVerifying(), LINK_LIMIT);
        }
        return true;
    }

    private long rollCalledAt() {
        synchronized (lock) {
            return announcer.rollCalledAt();
        }
    }

    /** Returns the instances that are present as far as is known now. Never blocks. */
    public List<InstanceInfo> known() {
        synchronized (lock) {
            return roster.present().stream().map(KnownInstance::info).toList();
        }
    }

    /** Becomes present, tells a handler who is and then each change, and returns the action that ends this. */
    public Runnable watch(Consumer<PresenceEvent> handler) {
        return whileOpen(() -> {
            announcer.appear();
            return watchers.add(handler, known());
        });
    }

    /** Takes no further call, and says so. Those that run go on. */
    public void leave() {
        synchronized (lock) {
            services.clear();
            announcer.leave();
        }
        watchers.clear();
        flush();
    }

    /** Returns whether no handler runs, and all callers have their replies. */
    public boolean isIdle() {
        return services.isIdle();
    }

    /** Returns whether there have been calls lately, so that a removal must not go unnoticed. */
    public boolean hasChannels() {
        synchronized (lock) {
            return !instances.channels().isEmpty();
        }
    }

    /** Returns whether nothing waits for the link. */
    public boolean hasSentAll() {
        return transmitter.isIdle();
    }

    /** Ends all calls and refuses further ones. Tells the other sides if the link still takes it. */
    public void abortAll(CallException reason) {
        synchronized (lock) {
            closed = closed.or(() -> Optional.of(reason));
            receiver.close();
            services.withdrawHidden();
            chooser.abortAll(reason);
            instances.channels().forEach(channel -> channel.abortAll(reason));
        }
        leave();
    }

    /** Ends all calls, unsubscribes, and wipes the keys. */
    public void close(CallException reason) {
        abortAll(reason);
        synchronized (lock) {
            clock.stop();
            instances.close();
            subjects.remove("");
        }
        announcements.close();
    }
}
