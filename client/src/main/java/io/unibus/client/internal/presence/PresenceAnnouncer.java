package io.unibus.client.internal.presence;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.MessageLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides what this client announces in a room, and when. It is present once it has served or asked for presence. Announcements
 * wait here until they can be sealed, and say what is true then. Guarded by the {@link CallLock}.
 */
public final class PresenceAnnouncer {
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    /** The time that each present instance adds, so that a room never has more than five announcements a second. */
    private static final Duration SHARE = Duration.ofMillis(200);

    private static final double JITTER = 0.2;

    /** The number of waiting announcements from which on questions are dropped. */
    private static final int MAX_DUE = 4_096;

    /** An announcement that is to be sealed and published. */
    public record Outgoing(String subject, Announcement announcement) {}

    private sealed interface Due {}

    private record DueHere(String subject, InstanceAddress instance) implements Due {}

    private record DueWho(Optional<String> service, Optional<InstanceId> instance) implements Due {}

    private final PresenceClock clock;
    private final InstanceRoster roster;
    private final String toAll;
    private final List<Announcement.Service> services = new ArrayList<>();
    private final Set<Due> due = new LinkedHashSet<>();
    private InstanceAddress current;
    private boolean isPresent;
    private boolean leaves;
    private long nextAt = PresenceClock.NEVER;
    private long rollCalledAt = PresenceClock.NEVER;

    public PresenceAnnouncer(PresenceClock clock, InstanceRoster roster, InstanceAddress first) {
        this.clock = clock;
        this.roster = roster;
        this.toAll = BusSubjects.announcements(first.room());
        this.current = first;
    }

    /** Becomes present, and asks who else is, unless it has before. */
    public void appear() {
        if (!isPresent) {
            isPresent = true;
            announce();
            ask(Optional.empty(), Optional.empty());
        }
    }

    /** Asks who is present without appearing, unless it has asked before. */
    public void callRoll() {
        if (rollCalledAt == PresenceClock.NEVER) {
            ask(Optional.empty(), Optional.empty());
        }
    }

    /**
     * Adds a service.
     *
     * @throws IllegalStateException when this client offers it already, or 32 others for calls beside a hidden one
     */
    public void add(Announcement.Service service) {
        if (services.stream().anyMatch(s -> s.name().equals(service.name()) && s.takesJobs() == service.takesJobs())) {
            throw new IllegalStateException("this client offers " + service.name() + " in room " + current.room()
                    + " already: close that first");
        }
        if (isOwnCalls(service)
                && services.stream().filter(PresenceAnnouncer::isOwnCalls).count() >= MessageLimits.MAX_SERVICES) {
            throw new IllegalStateException(
                    "a client offers at most " + MessageLimits.MAX_SERVICES + " services for calls in a room");
        }
        services.add(service);
        appear();
        announceChange();
    }

    private static boolean isOwnCalls(Announcement.Service service) {
        return !service.takesJobs() && !ServiceRights.isHidden(service);
    }

    /** Announces a change of the services. Those of a long list share an announcement, or a worker's start would send hundreds. */
    private void announceChange() {
        if (services.size() <= MessageLimits.MAX_SERVICES) {
            announce();
        } else {
            roster.noteOwn(current, hereOf(current));
            nextAt = Math.min(nextAt, clock.after(SHARE));
            clock.wakeAt(nextAt);
        }
    }

    /** Announces another capacity unless the service was removed, and returns the service as it is now. */
    public Announcement.Service resize(Announcement.Service service, int capacity) {
        Announcement.Service resized =
                new Announcement.Service(service.name(), service.description(), capacity, service.takesJobs());
        if (Collections.replaceAll(services, service, resized)) {
            announceChange();
        }
        return resized;
    }

    public void remove(Announcement.Service service) {
        services.remove(service);
        announceChange();
    }

    /** Says that this client takes no further call. It stays present while it has a hidden service. */
    public void leave() {
        if (!leaves) {
            leaves = true;
            announce();
        }
    }

    /** Announces another instance from now on, and then that the previous one leaves. */
    public void replace(InstanceAddress next) {
        InstanceAddress previous = current;
        current = next;
        announce();
        announce(previous);
    }

    /** Repeats what others may have missed while there was no link, and asks for what this client may have. */
    public void reconnected() {
        announce();
        if (isPresent || rollCalledAt != PresenceClock.NEVER) {
            ask(Optional.empty(), Optional.empty());
        }
    }

    private void announce() {
        announce(current);
        double share = 1 - JITTER * clock.runtime().jitter();
        nextAt = isPresent && !hasLeft() ? clock.now() + (long) (interval().toNanos() * share) : PresenceClock.NEVER;
        clock.wakeAt(nextAt);
    }

    private void announce(InstanceAddress instance) {
        if (isPresent) {
            roster.noteOwn(instance, hereOf(instance));
            due.add(new DueHere(toAll, instance));
        }
    }

    /** Returns no more services than peers accept. Only the first 32 can be for calls, and a hidden one is the last of those. */
    private List<Announcement.Service> announced() {
        List<Announcement.Service> offered = services.stream()
                .filter(one -> !leaves || ServiceRights.isHidden(one))
                .toList();
        if (offered.size() <= MessageLimits.MAX_SERVICES) {
            return offered;
        }
        Stream<Announcement.Service> forCalls = offered.stream()
                .filter(one -> !one.takesJobs())
                .sorted(Comparator.comparing(one -> ServiceRights.isHidden(one)))
                .limit(MessageLimits.MAX_SERVICES);
        return Stream.concat(forCalls, offered.stream().filter(Announcement.Service::takesJobs))
                .limit(MessageLimits.MAX_ANNOUNCED_SERVICES)
                .toList();
    }

    private boolean hasLeft() {
        return leaves && announced().isEmpty();
    }

    private Duration interval() {
        Duration shares = SHARE.multipliedBy(roster.present().size());
        return shares.compareTo(INTERVAL) > 0 ? shares : INTERVAL;
    }

    /** Returns what an instance of this client says of itself now. */
    public Announcement.Here hereOf(InstanceAddress instance) {
        boolean isOver = hasLeft() || !instance.id().equals(current.id());
        return new Announcement.Here(
                instance.key(), isPresent ? interval().toMillis() : 0, isOver, isOver ? List.of() : announced());
    }

    /** Asks the instances that offer a service, or one instance, or all that are present. */
    public void ask(Optional<String> service, Optional<InstanceId> instance) {
        assert clock.lock().isHeld();
        due.add(new DueWho(service, instance));
    }

    /**
     * Answers a question if it concerns this client.
     *
     * @param named the instance of this client that it names, if any
     */
    public void answer(Endpoint asker, Announcement.Who who, Optional<InstanceAddress> named) {
        assert clock.lock().isHeld();
        if (due.size() >= MAX_DUE) {
            return;
        }
        String inbox = BusSubjects.inbox(asker, current.room(), who.asker().toString());
        boolean offers = who.service()
                .map(name -> services.stream().anyMatch(one -> one.name().equals(name)))
                .orElse(true);
        if (who.instance().isPresent()) {
            named.ifPresent(instance -> due.add(new DueHere(inbox, instance)));
        } else if (isPresent && !hasLeft() && offers) {
            due.add(new DueHere(inbox, current));
        }
    }

    public void tick(long now) {
        if (clock.isDue(nextAt, now)) {
            announce();
        }
    }

    public boolean hasDue() {
        assert clock.lock().isHeld();
        return !due.isEmpty();
    }

    /** Returns the time at which all who are present were first asked; {@link PresenceClock#NEVER} before that. */
    public long rollCalledAt() {
        assert clock.lock().isHeld();
        return rollCalledAt;
    }

    /** Removes and returns the next announcement. Call it only if {@link #hasDue}. */
    public Outgoing take() {
        Iterator<Due> first = due.iterator();
        Due next = first.next();
        first.remove();
        if (next instanceof DueHere here) {
            return new Outgoing(here.subject(), hereOf(here.instance()));
        }
        DueWho who = (DueWho) next;
        if (who.service().isEmpty() && who.instance().isEmpty()) {
            rollCalledAt = Math.min(rollCalledAt, clock.now());
        }
        return new Outgoing(toAll, new Announcement.Who(current.id(), who.service(), who.instance()));
    }

    public List<Announcement.Service> offered() {
        return List.copyOf(services);
    }
}
