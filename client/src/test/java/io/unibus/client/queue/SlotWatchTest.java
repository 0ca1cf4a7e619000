package io.unibus.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobQueue;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests in simulated time when a worker warns of handlers that wait for jobs. */
final class SlotWatchTest {
    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedThreads threads = world.time.useThreads();
    private final Logger log = Logger.getLogger(UnibusClient.class.getName());

    @AfterEach
    void close() {
        log.setFilter(null);
        threads.close();
    }

    @ParameterizedTest
    @CsvSource({"2,split,1", "3,split,0", "2,other,0"})
    void warnsOnlyWhenAllSlotsWaitForTheirOwnService(int slots, String awaited, int expected) {
        HistoryPolicy limits = new HistoryPolicy(Duration.ofHours(1), 8 << 20);
        SimulatedRoom room = world.addRoom(RoomPolicy.DEFAULT.withQueue(limits));
        world.start(List.of(world.alice));
        List<String> warnings = new ArrayList<>();
        log.setFilter(record -> warnings.add(new SimpleFormatter().formatMessage(record)));
        JobQueue jobs = world.alice.in(room).jobs();
        jobs.submit("split", "document");
        jobs.submit("split", "document");

        jobs.work(ServiceOffer.named("split").concurrency(slots), job -> {
            if (job.text().equals("document")) {
                jobs.submit(awaited, "part").await(Duration.ofMinutes(5));
            }
        });
        world.time.pass(Duration.ofSeconds(20));

        assertThat(warnings)
                .filteredOn(text -> text.contains("slots of the service split"))
                .hasSize(expected);
    }
}
