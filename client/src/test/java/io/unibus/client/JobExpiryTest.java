package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time what a client logs about open jobs in a history of 1 MiB and ten minutes. */
final class JobExpiryTest {
    private static final Duration CHECK = Duration.ofSeconds(11);

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedThreads threads = world.time.useThreads();
    private final SimulatedRoom room =
            world.addRoom(RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofMinutes(10), 1 << 20)));
    private final Logger log = Logger.getLogger(UnibusClient.class.getName());
    private final List<String> warnings = new ArrayList<>();
    private final List<String> advice = new ArrayList<>();
    private final Handler recorder = new Handler() {
        @Override
        public void publish(LogRecord record) {
            String message = new SimpleFormatter().formatMessage(record);
            (message.contains("is not a queue") ? advice : warnings).add(message);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void start() {
        world.start(List.of(world.alice));
        log.addHandler(recorder);
    }

    @AfterEach
    void close() {
        log.removeHandler(recorder);
        threads.close();
    }

    private JobQueue jobs() {
        return world.alice.in(room).jobs();
    }

    private void publish(int kibibytes) {
        var unused = world.alice.in(room).publish(MessageType.BYTES, new byte[kibibytes << 10]);
        world.time.pass(Duration.ofSeconds(1));
    }

    private void restartAndList() {
        world.alice.stop();
        world.start(List.of(world.alice));
        assertThat(jobs().list()).isNotEmpty();
    }

    @Test
    void advisesAQueueOnceWhenJobsAreUsed() {
        assertThat(jobs().list()).isEmpty();
        assertThat(advice).isEmpty();

        jobs().submit("work", "");
        jobs().work("work", job -> {});

        assertThat(advice).singleElement().asString().contains("--queue --flows");
    }

    @Test
    void warnsWhenMessagesAreAboutToPushAJobOutAndAgainAfterAStart() {
        String id = jobs().submit("work", "").id();
        publish(700);
        assertThat(warnings).isEmpty();

        publish(100);
        assertThat(warnings).singleElement().asString().contains("will soon drop the open job " + id, "--queue");

        restartAndList();
        assertThat(warnings).hasSize(2);
    }

    @Test
    void warnsOnceOfOldJobsAndReportsTheirLossAlthoughNobodyWaits() {
        String id = jobs().submit("work", "").id();
        jobs().submit("work", "");
        world.time.pass(Duration.ofMinutes(7));
        assertThat(warnings).isEmpty();

        world.time.pass(Duration.ofMinutes(3));
        assertThat(warnings).singleElement().asString().contains("will soon drop 2 open jobs");

        room.history().trimTo(0);
        world.time.pass(CHECK);
        assertThat(warnings).hasSize(2).last().asString().contains("has dropped 2 open jobs", id, "--queue");
    }

    @Test
    void warnsAtMostOnceAMinute() {
        for (int number = 0; number < 3; number++) {
            jobs().submit("work", "");
            publish(800);
        }
        assertThat(warnings).hasSize(1);

        world.time.pass(CHECK.plusMinutes(1));
        assertThat(warnings).hasSize(2).last().asString().contains("will soon drop 2 open jobs");
    }

    @Test
    void saysNothingOfAJobThatHasEndedJustInTime() {
        JobHandle job = jobs().submit("work", "");
        publish(800);
        jobs().work("work", incoming -> {});
        job.await(CHECK);
        warnings.clear();

        restartAndList();
        room.history().trimTo(0);
        world.time.pass(CHECK);

        assertThat(warnings).isEmpty();
    }
}
