package io.unibus.ordinary;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The program by which {@code dev/make-release-fixtures} takes each ordinary handler without a known difference to its signal.
 * It runs with the jar of the release and no other library, and stores the worlds and the {@link ParkedService}s in its working directory.
 *
 * <p>Its arguments are a {@link Language}, the worker's log, and the worker's command.
 */
final class HandlerParker {
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(3650), 4 << 20));
    private static final int SERVICES_PER_QUEUE = 32;
    private static final int MOST_JOBS = 3;

    /** Keeps a burst of jobs from delaying a handler beyond its timers. */
    private static final Duration PAUSE = Duration.ofMillis(700);

    private HandlerParker() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Language language = Language.valueOf(arguments[0]);
        ProcessBuilder command = new ProcessBuilder(List.of(arguments).subList(2, arguments.length));
        try (UnibusClient client = UnibusClient.builder().stateless().connect();
                WorkerProcess worker = WorkerProcess.start(command, Path.of(arguments[1]))) {
            for (ParkedService service : startAll(language, client, worker)) {
                for (String job : service.jobs()) {
                    awaitParked(client.room(service.room()).jobs().find(job).orElseThrow());
                }
                worker.stop(service.name());
                Files.writeString(Path.of(ParkedService.FILE), service.toLine() + "\n", CREATE, APPEND);
            }
        }
    }

    private static List<ParkedService> startAll(Language language, UnibusClient client, WorkerProcess worker)
            throws IOException, InterruptedException {
        List<Expectation> lines = Expectations.ALL.stream()
                .filter(line ->
                        line.existsIn(language) && line.differences(Setup.NOW).isEmpty())
                .toList();
        List<ParkedService> services = new ArrayList<>();
        for (int first = 0; first < lines.size(); first += SERVICES_PER_QUEUE) {
            BusRoom queue = client.createRoom(Optional.empty(), QUEUE);
            queue.upgrade();
            for (Expectation line : lines.subList(first, Math.min(first + SERVICES_PER_QUEUE, lines.size()))) {
                ParkedService service = submit(language, line, queue);
                Files.createDirectory(Path.of(service.name()));
                service.startOn(worker);
                services.add(service);
                Thread.sleep(PAUSE.toMillis());
            }
        }
        return services;
    }

    private static ParkedService submit(Language language, Expectation line, BusRoom queue) {
        String name = language.name().toLowerCase(Locale.ROOT) + "-" + line.key();
        List<JobHandle> jobs = queue.jobs()
                .submitAll(IntStream.range(0, Math.min(line.jobs, MOST_JOBS))
                        .mapToObj(number -> line.request(name, number))
                        .toList());
        return new ParkedService(
                language,
                queue.id().value(),
                name,
                line.key(),
                line.slots,
                line.parksAtOnce,
                jobs.stream().map(JobHandle::id).toList(),
                line.result,
                line.effects,
                line.leastAttempts,
                line.mostAttempts);
    }

    private static void awaitParked(JobHandle job) throws InterruptedException {
        long start = System.nanoTime();
        for (JobDetails details = job.details(); !isParked(details); details = job.details()) {
            if (details.ended().isPresent() || System.nanoTime() - start > HangLimit.DURATION.toNanos()) {
                throw new IllegalStateException("a job has not parked at its signal: " + details);
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    private static boolean isParked(JobDetails job) {
        return job.phase() == JobPhase.DELAYED && job.awaitedSignal().equals(Optional.of("go"));
    }
}
