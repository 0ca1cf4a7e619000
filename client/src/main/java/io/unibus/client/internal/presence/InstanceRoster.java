package io.unibus.client.internal.presence;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.call.ServiceInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.message.Announcement;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The instances of a room that have announced themselves, and which of them are present. An announcement counts only if it is
 * newer than the last one of its instance, which is remembered for longer than a frame is accepted: so replays change nothing.
 * Limits are for each endpoint, so that a flood of instances harms no other member. Guarded by the {@link CallLock}.
 */
public final class InstanceRoster {
    /** The time for which a silent instance is remembered: the five minutes by which a clock may be ahead, five more, and a margin. */
    public static final long MEMORY = Duration.ofMinutes(15).toNanos();

    public static final int MAX_KNOWN = 4_096;
    public static final int MAX_PRESENT = 256;

    private static final int MISSED_ANNOUNCEMENTS = 3;
    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(5);

    private final PresenceClock clock;
    private final Supplier<ChainState> latest;
    private final Consumer<PresenceEvent> events;
    private final Map<InstanceId, KnownInstance> known = new HashMap<>();
    private final Map<InstanceId, KnownInstance> present = new LinkedHashMap<>();
    private final Map<Endpoint, Integer> knownCounts = new HashMap<>();

    /** @param events called with the lock */
    public InstanceRoster(PresenceClock clock, Supplier<ChainState> latest, Consumer<PresenceEvent> events) {
        this.clock = clock;
        this.latest = latest;
        this.events = events;
    }

    public Optional<KnownInstance> find(InstanceId id) {
        assert clock.lock().isHeld();
        return Optional.ofNullable(known.get(id));
    }

    /** Returns a view of the instances that are present, in the order of their coming. */
    public Collection<KnownInstance> present() {
        assert clock.lock().isHeld();
        return Collections.unmodifiableCollection(present.values());
    }

    /** Records the announcement of another client, unless it is old or its endpoint has too many instances. */
    public void note(InstanceAddress address, Announcement.Here here, FrameHeader frame) {
        KnownInstance before = known.get(address.id());
        long epoch = frame.epoch().number();
        boolean counts = before == null
                ? knownCounts.getOrDefault(address.endpoint(), 0) < MAX_KNOWN
                : !before.info.isMine()
                        && (epoch > before.epoch || (epoch == before.epoch && frame.number() > before.number));
        if (counts) {
            KnownInstance instance = update(address, here, false);
            instance.epoch = epoch;
            instance.number = frame.number();
        }
    }

    /** Records what an instance of this client announces. */
    void noteOwn(InstanceAddress address, Announcement.Here here) {
        KnownInstance instance = update(address, here, true);
        instance.goneAt = PresenceClock.NEVER;
    }

    private KnownInstance update(InstanceAddress address, Announcement.Here here, boolean isMine) {
        assert clock.lock().isHeld();
        boolean wasPresent = present.containsKey(address.id());
        boolean isPresent = here.intervalMillis() > 0 && !here.leaves() && (wasPresent || isMine || hasSpace(address));
        InstanceInfo info = describe(address, isPresent ? here.services() : List.of(), isMine);
        KnownInstance instance = known.computeIfAbsent(address.id(), first -> {
            knownCounts.merge(address.endpoint(), 1, Integer::sum);
            return new KnownInstance(address, info);
        });
        InstanceInfo before = instance.info;
        long interval = Math.min(here.intervalMillis(), LONGEST_INTERVAL.toMillis());
        instance.info = info;
        instance.announced = isPresent ? here.services() : List.of();
        instance.announcedAt = clock.now();
        instance.goneAt = clock.after(Duration.ofMillis(MISSED_ANNOUNCEMENTS * interval));
        instance.suspect(false);
        if (isPresent) {
            present.put(address.id(), instance);
            clock.wakeAt(instance.goneAt);
            if (!wasPresent || !before.equals(info)) {
                events.accept(
                        new PresenceEvent(wasPresent ? PresenceEvent.Kind.CHANGED : PresenceEvent.Kind.CAME, info));
            }
        } else if (present.remove(address.id()) != null) {
            events.accept(new PresenceEvent(PresenceEvent.Kind.WENT, before));
        }
        return instance;
    }

    private boolean hasSpace(InstanceAddress address) {
        return present.size() < MAX_PRESENT
                || present.values().stream()
                                .filter(other -> other.address().endpoint().equals(address.endpoint()))
                                .count()
                        < MAX_PRESENT;
    }

    private InstanceInfo describe(InstanceAddress address, List<Announcement.Service> services, boolean isMine) {
        MemberRights rights = latest.get().rightsOf(address.endpoint());
        return new InstanceInfo(
                address.id().toString(),
                address.endpoint(),
                latest.get().member(address.endpoint()).flatMap(ChainMember::name),
                services.stream()
                        .filter(one -> ServiceRights.mayOffer(rights, one) && !ServiceRights.isHidden(one))
                        .map(one -> new ServiceInfo(one.name(), one.description(), one.capacity(), one.takesJobs()))
                        .toList(),
                isMine);
    }

    /** Judges the known offers by the latest link. */
    public void applyRights() {
        for (KnownInstance instance : List.copyOf(present.values())) {
            InstanceInfo info = describe(instance.address(), instance.announced, instance.info.isMine());
            if (!info.services().equals(instance.info.services())) {
                instance.info = info;
                events.accept(new PresenceEvent(PresenceEvent.Kind.CHANGED, info));
            }
        }
    }

    /** Ends the presence of instances that are silent or no members any more, and forgets those that have long been silent. */
    public void tick(long now) {
        ChainState state = latest.get();
        for (KnownInstance instance : List.copyOf(present.values())) {
            if (clock.isDue(instance.goneAt, now)
                    || state.member(instance.address().endpoint()).isEmpty()) {
                present.remove(instance.address().id());
                events.accept(new PresenceEvent(PresenceEvent.Kind.WENT, instance.info));
                instance.info = describe(instance.address(), List.of(), instance.info.isMine());
            }
        }
        known.values().removeIf(instance -> {
            boolean isForgotten = now - instance.announcedAt > MEMORY
                    && !present.containsKey(instance.address().id());
            if (isForgotten) {
                knownCounts.computeIfPresent(instance.address().endpoint(), (same, n) -> n == 1 ? null : n - 1);
            }
            return isForgotten;
        });
    }
}
