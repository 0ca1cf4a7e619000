package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Parents that join their children and wait for a signal, and a counter in a shared value. Each child is made once, no signal is lost,
 * and no number is drawn twice. One parent waits through all faults and the restore.
 */
final class FlowTraffic implements PeerTraffic {
    private static final String PARENT = "parent";
    private static final String CHILD = "child";
    private static final String SIGNAL = "approve";
    private static final String COUNTER = "counter";
    private static final String PATIENT = "patient";
    private static final int CHILDREN = 2;

    private final List<BusRoom> rooms;
    private final String patient;

    /** The ids of the children that have run, by their content. */
    private final Map<String, Set<String>> children = new ConcurrentHashMap<>();

    /** The numbers that the counter has given, by the text of the piece that drew them. */
    private final Map<String, Integer> numbers = new ConcurrentHashMap<>();

    private FlowTraffic(List<BusRoom> rooms, String patient) {
        this.rooms = rooms;
        this.patient = patient;
    }

    static FlowTraffic in(List<BusRoom> rooms) {
        FlowTraffic traffic =
                new FlowTraffic(rooms, submit(rooms.get(0), PATIENT).id());
        rooms.forEach(traffic::work);
        return traffic;
    }

    /** Returns a job whose lease is shorter than most faults. */
    private static JobRequest request(String service, String text) {
        return JobRequest.to(service).text(text).lease(Duration.ofSeconds(4)).attempts(100);
    }

    private static JobHandle submit(BusRoom room, String text) {
        return Retries.value(
                "parent " + text + " to be accepted",
                PeerWorkload.LIMIT,
                () -> room.jobs().submit(request(PARENT, text).key(text)));
    }

    private static List<String> childrenOf(String text) {
        return IntStream.range(0, CHILDREN)
                .mapToObj(index -> text + "/" + index)
                .toList();
    }

    private void work(BusRoom room) {
        room.jobs().work(CHILD, job -> {
            children.computeIfAbsent(job.text(), first -> ConcurrentHashMap.newKeySet())
                    .add(job.id());
            job.reply(job.text());
        });
        room.jobs().work(PARENT, job -> {
            List<JobRequest> requests = childrenOf(job.text()).stream()
                    .map(text -> request(CHILD, text))
                    .toList();
            List<String> results = job.join(job.spawnAll("parts", requests)).stream()
                    .map(JobResult::text)
                    .toList();
            job.reply(results + job.waitForSignal(SIGNAL).text());
        });
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(8);
    }

    @Override
    public void attempt(int peer, String text) {
        finish(rooms.get(peer), submit(rooms.get(peer), text), text);
    }

    private void finish(BusRoom room, JobHandle parent, String text) {
        int number = Retries.value("a number for " + text, PeerWorkload.LIMIT, () -> draw(room.values(), text));
        numbers.put(text, number);
        Retries.change(
                "the signal for " + text, "job-ended", PeerWorkload.LIMIT, () -> parent.signal(SIGNAL, "#" + number));
        assertThat(parent.await(PeerWorkload.LIMIT).text()).isEqualTo(childrenOf(text) + "#" + number);
    }

    /** Draws a number. The counter lists who has drawn, so that a put with an unknown outcome is not counted twice. */
    private static int draw(RoomValues values, String text) {
        Optional<SharedValue> counter = values.get(COUNTER);
        String lines = counter.map(SharedValue::text).orElse("");
        List<String> drawn = lines.lines().toList();
        if (drawn.contains(text)) {
            return drawn.indexOf(text);
        }
        try {
            values.put(
                    COUNTER,
                    lines + text + "\n",
                    counter.map(SharedValue::version).orElse(RoomValues.ABSENT));
            return drawn.size();
        } catch (ProblemException e) {
            throw e.hasCode("value-changed") ? new SetbackException("another peer drew first", e) : e;
        }
    }

    @Override
    public String judge(UnibusClient latecomer) {
        rooms.forEach(room -> requireAgreement(room, 1));
        requireAgreement(latecomer.room(rooms.get(0).id()), 1);
        return "%d flows with %d children".formatted(numbers.size() + 1, children.size());
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        BusRoom room = reader.room(rooms.get(0).id());
        requireAgreement(room, 1);
        work(room);
        finish(room, room.jobs().find(patient).orElseThrow(), PATIENT);
        requireAgreement(room, 0);
    }

    private void requireAgreement(BusRoom reader, int openParents) {
        int spawned = CHILDREN * (numbers.size() + openParents);
        assertThat(children)
                .hasSize(spawned)
                .allSatisfy((text, ids) ->
                        assertThat(ids).as("the children for " + text).hasSize(1));
        assertThat(reader.jobs().stats().services())
                .as("the done parents and children")
                .map(service -> service.doneTotal())
                .containsExactlyInAnyOrder((long) numbers.size(), (long) spawned);
        assertThat(reader.jobs().list()).as("the jobs that are open or failed").hasSize(openParents);
        List<String> drawn =
                reader.values().get(COUNTER).orElseThrow().text().lines().toList();
        assertThat(numbers)
                .hasSameSizeAs(drawn)
                .allSatisfy((text, number) -> assertThat(drawn.get(number)).isEqualTo(text));
    }
}
