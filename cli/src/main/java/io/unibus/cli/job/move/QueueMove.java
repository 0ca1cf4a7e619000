package io.unibus.cli.job.move;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.RoomValues.ValueInfo;
import io.unibus.client.job.SharedValue;
import io.unibus.protocol.chain.ChainState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One move of a queue's schedules and values to another queue. It overwrites nothing, and names all that it leaves out. */
public final class QueueMove {
    public enum Fate {
        COPIED,
        ALREADY_THERE,
        LEFT_OUT
    }

    /** The fate of each value and of each schedule. */
    public record Outcome(Collection<Fate> values, Collection<Fate> schedules) {
        public boolean isComplete() {
            return !values.contains(Fate.LEFT_OUT) && !schedules.contains(Fate.LEFT_OUT);
        }
    }

    /** The fates of the values, or of the schedules, by their names. */
    private final class Tally {
        private final String kind;
        private final Map<String, Fate> fates = new HashMap<>();

        Tally(String kind) {
            this.kind = kind;
        }

        /** Notes the fate of one item. A refusal concerns only that item, while an outage ends the move. */
        void attempt(String name, Supplier<Fate> work) {
            try {
                fates.put(name, work.get());
            } catch (RuntimeException e) {
                Throwable refusal = refusalIn(e).orElseThrow(() -> e);
                leave(name, String.valueOf(refusal.getMessage()));
            }
        }

        void leave(String name, String reason) {
            if (fates.put(name, Fate.LEFT_OUT) != Fate.LEFT_OUT) {
                notices.accept(kind + " '" + name + "' is left out: " + reason);
            }
        }
    }

    /** The reason for which an item must not be moved. */
    private static final class ObstacleException extends RuntimeException {
        ObstacleException(String reason) {
            super(reason);
        }
    }

    private static final String CHANGED = "it has changed during the move";

    private final BusRoom old;
    private final BusRoom target;
    private final Consumer<String> notices;

    /** The versions of the values that this move has stored in the new queue. */
    private final Map<String, Long> copies = new HashMap<>();

    public QueueMove(BusRoom old, BusRoom target, Consumer<String> notices) {
        this.old = old;
        this.target = target;
        this.notices = notices;
    }

    public static List<ValueInfo> valuesOf(BusRoom queue) {
        return queue.hasFlows() ? queue.values().list("") : List.of();
    }

    /** @param confirmed the schedules as the owner has seen them; no other is stored in the owner's name */
    public Outcome run(List<JobSchedule> confirmed) {
        Tally ofValues = new Tally("value");
        Tally ofSchedules = new Tally("schedule");
        // The pauses come first, or a moved schedule could start a job of a paused service.
        old.jobs().stats().services().stream()
                .filter(service -> service.pause().isPresent())
                .forEach(service -> keepPaused(service.service()));
        // The values come next, since the jobs of a moved schedule may read them.
        List<ValueInfo> values = valuesOf(old);
        values.forEach(value -> ofValues.attempt(value.name(), () -> copy(value.name())));
        ChainState chain = old.verify().orElseThrow().state();
        confirmed.forEach(schedule -> ofSchedules.attempt(schedule.name(), () -> move(schedule, chain)));

        Set<ValueInfo> before = Set.copyOf(values);
        Set<ValueInfo> after = Set.copyOf(valuesOf(old));
        Stream.concat(before.stream(), after.stream())
                .filter(value -> before.contains(value) != after.contains(value))
                .forEach(value -> {
                    takeBack(value.name());
                    ofValues.leave(value.name(), CHANGED);
                });
        old.jobs().schedules().forEach(schedule -> ofSchedules.leave(schedule.name(), CHANGED));
        return new Outcome(ofValues.fates.values(), ofSchedules.fates.values());
    }

    private void keepPaused(String service) {
        if (target.jobs().pause(service)) {
            notices.accept(
                    "service " + service + " is paused in " + target.subject() + " too, until `unibus job resume`");
        }
    }

    private static Optional<Throwable> refusalIn(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(QueueMove::isRefusal)
                .findFirst();
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof ObstacleException
                || (failure instanceof ProblemException problem && problem.status() < 500)
                || (failure instanceof CallException call && call.code().equals("content-missing"));
    }

    private Fate copy(String name) {
        JobContent content =
                old.values().get(name).map(SharedValue::content).orElseThrow(() -> new ObstacleException(CHANGED));
        try {
            copies.put(
                    name,
                    target.values().put(name, content.type(), content.bytes(), OptionalLong.of(RoomValues.ABSENT)));
            return Fate.COPIED;
        } catch (ProblemException e) {
            if (!e.hasCode("value-changed")) {
                throw e;
            }
        }
        return target.values()
                .get(name)
                .filter(there -> isSame(there.content(), content))
                .map(there -> Fate.ALREADY_THERE)
                .orElseThrow(this::nameTaken);
    }

    /** Deletes the outdated copy of a value, so that a repeated move copies the present one. */
    private void takeBack(String name) {
        Long version = copies.remove(name);
        try {
            if (version != null) {
                target.values().delete(name, OptionalLong.of(version));
            }
        } catch (ProblemException e) {
            if (!e.hasCode("value-changed")) { // then it is no longer this move's
                throw e;
            }
        }
    }

    /** Stores the copy before it removes the schedule, so that an interruption loses none. */
    private Fate move(JobSchedule schedule, ChainState chain) {
        String name = schedule.name();
        if (chain.member(schedule.submitter()).isEmpty()) {
            throw new ObstacleException("its submitter is no longer a member");
        }
        if (!chain.rightsOf(schedule.submitter()).mayCall(schedule.service())) {
            throw new ObstacleException("its submitter lacks the right call:" + schedule.service());
        }
        JobRequest request = requestOf(schedule);
        Optional<JobSchedule> namesake = find(target, name);
        if (namesake.isPresent()
                && !(hasSameTicks(namesake.get(), schedule)
                        && target.jobs()
                                .scheduledRequest(name)
                                .filter(there -> isSame(there, request))
                                .isPresent())) {
            throw nameTaken();
        }
        JobSchedule copy = namesake.orElseGet(
                () -> target.jobs().schedule(name, schedule.cron(), ZoneId.of(schedule.zone()), request));
        try {
            if (!isSame(request, requestOf(schedule))) {
                throw new ObstacleException(CHANGED);
            }
            makeUpForMissedTick(requireUnchanged(schedule), copy, request);
            old.jobs().unschedule(name);
        } catch (RuntimeException e) {
            if (namesake.isEmpty() && refusalIn(e).isPresent()) { // or it would tick in both queues
                target.jobs().unschedule(name);
            }
            throw e;
        }
        return namesake.isEmpty() ? Fate.COPIED : Fate.ALREADY_THERE;
    }

    private JobRequest requestOf(JobSchedule confirmed) {
        Optional<JobRequest> stored = old.jobs().scheduledRequest(confirmed.name());
        requireUnchanged(confirmed);
        JobRequest request = stored.orElseThrow(() -> new ObstacleException("its content is lost"));
        if (!request.service().equals(confirmed.service())) { // it was replaced, and then put back
            throw new ObstacleException(CHANGED);
        }
        return request;
    }

    /** Submits the job that the old queue still owes, since it is full or has no worker. The key serves a repeated move. */
    private void makeUpForMissedTick(JobSchedule original, JobSchedule copy, JobRequest request) {
        if (original.next().isBefore(copy.next())) {
            String tick = old.id() + " " + original.next() + " " + original.name();
            String key = "missed-tick-" + UUID.nameUUIDFromBytes(tick.getBytes(StandardCharsets.UTF_8));
            target.jobs().submit(request.ifBusy(IfBusy.WAIT).key(key).at(original.next()));
        }
    }

    /** Returns the present state of a schedule, which may differ only in its next tick. */
    private JobSchedule requireUnchanged(JobSchedule confirmed) {
        return find(old, confirmed.name())
                .filter(now -> hasSameTicks(now, confirmed)
                        && now.service().equals(confirmed.service())
                        && now.submitter().equals(confirmed.submitter()))
                .orElseThrow(() -> new ObstacleException(CHANGED));
    }

    private ObstacleException nameTaken() {
        return new ObstacleException(target.subject() + " has another one of this name");
    }

    private static Optional<JobSchedule> find(BusRoom queue, String name) {
        return queue.jobs().schedules().stream()
                .filter(schedule -> schedule.name().equals(name))
                .findAny();
    }

    private static boolean hasSameTicks(JobSchedule one, JobSchedule other) {
        return one.cron().equals(other.cron()) && one.zone().equals(other.zone());
    }

    private static boolean isSame(JobRequest one, JobRequest other) {
        return optionsOf(one).equals(optionsOf(other)) && isSame(one.content(), other.content());
    }

    private static boolean isSame(JobContent one, JobContent other) {
        if (one.fileId().isPresent() && one.fileId().equals(other.fileId())) {
            return one.type().equals(other.type());
        }
        try (InputStream first = one.stream();
                InputStream second = other.stream()) {
            boolean isSame = one.size() == other.size() && one.type().equals(other.type());
            for (long at = 0; isSame && at < one.size(); at += JobRequest.MAX_BYTES) {
                isSame = Arrays.equals(first.readNBytes(JobRequest.MAX_BYTES), second.readNBytes(JobRequest.MAX_BYTES));
            }
            return isSame;
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    PrintableText.of("cannot read the content of a schedule: " + e.getMessage()),
                    e);
        }
    }

    private static List<Object> optionsOf(JobRequest job) {
        return List.of(
                job.service(),
                job.lease(),
                job.attempts(),
                job.priority(),
                job.group(),
                job.timeLimit(),
                job.backoff(),
                job.headers(),
                job.tenant(),
                job.tags(),
                job.ifBusy());
    }
}
