package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A process that submits jobs or works on them. It answers each line with a number. The probes for BullMQ and Python know the
 * commands that they need.
 *
 * <pre>
 * use jobs|floor ROOM        chooses the room for the next commands
 * run IN_FLIGHT MILLIS       submits jobs of 1 KiB, and answers the results a second
 * fill COUNT BYTES           submits jobs, and waits for no result
 * open COUNT                 reads the room, which has that many open jobs
 * work SLOTS INDEX WORKERS   begins to work
 * hold                       begins to work with one slot, and a handler that lasts until stop
 * handled                    answers the number of handlers that have begun since then
 * stop                       ends the work, when its outcomes are stored
 * parents                    begins to work on parents too, for good
 * flow COUNT                 submits a parent of that many children, and answers the milliseconds until its result
 * batch COUNT                submits that many jobs at once, and answers the milliseconds until their last result
 * list COUNT EVERY           submits a list in which each EVERY-th job is delayed, and answers the milliseconds until it is stored
 * </pre>
 */
public final class JobProbe {
    static final int BYTES = 1_024;

    private static final int BURST = 1_000;
    private static final int SUBMITTERS = 64;

    private final UnibusClient client;
    private final ExecutorService submitters = Executors.newFixedThreadPool(SUBMITTERS);
    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private final Map<String, JobBackend> rooms = new HashMap<>();
    private final AtomicInteger handled = new AtomicInteger();
    private Optional<JobBackend> used = Optional.empty();
    private AutoCloseable work = () -> {};

    private JobProbe(UnibusClient client) {
        this.client = client;
    }

    /** Acts as the profile in {@code UNIBUS_PROFILE}, until its input ends. */
    public static void main(String[] arguments) throws Exception {
        try (UnibusClient client = UnibusClient.builder(Profile.load(Profile.locate()))
                .onlyNamedRooms()
                .connect()) {
            new JobProbe(client).serve(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        }
    }

    private void serve(BufferedReader input) throws Exception {
        try {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(answer(line.split(" ", -1)));
            }
        } finally {
            submitters.shutdownNow();
            handlers.shutdownNow();
        }
    }

    private double answer(String[] words) throws Exception {
        if (words[0].equals("use")) {
            used = Optional.of(rooms.computeIfAbsent(words[2], name -> open(words[1], client.room(name))));
            return 0;
        }
        JobBackend room = used.orElseThrow();
        int[] numbers = Stream.of(words).skip(1).mapToInt(Integer::parseInt).toArray();
        switch (words[0]) {
            case "run" -> {
                return run(room, numbers[0], Duration.ofMillis(numbers[1]));
            }
            case "handled" -> {
                return handled.get();
            }
            case "flow" -> {
                return ((LibraryJobs) room).timeFlow(numbers[0]);
            }
            case "batch" -> {
                return ((LibraryJobs) room).timeBatch(numbers[0], MessagePath.randomBytes(BYTES));
            }
            case "list" -> {
                return ((LibraryJobs) room).timeList(numbers[0], numbers[1], MessagePath.randomBytes(BYTES));
            }
            case "parents" -> ((LibraryJobs) room).workOnParents(MessagePath.randomBytes(BYTES));
            case "fill" -> fill(room, numbers[0], MessagePath.randomBytes(numbers[1]));
            case "open" -> room.awaitOpen(numbers[0]);
            case "work" -> work = room.work(numbers[0], numbers[1], numbers[2], handled::incrementAndGet);
            case "hold" -> work = hold(room);
            case "stop" -> {
                work.close();
                handled.set(0);
            }
            default -> throw new IllegalArgumentException("there is no command " + words[0]);
        }
        return 0;
    }

    private JobBackend open(String kind, BusRoom room) {
        if (kind.equals("jobs")) {
            return new LibraryJobs(room.jobs(), submitters);
        }
        JobFloor floor = new JobFloor(room, handlers);
        room.subscribe(From.beginning(), floor::read);
        return floor;
    }

    private static void fill(JobBackend room, int count, byte[] content) throws Exception {
        for (int left = count; left > 0; left -= BURST) {
            room.fill(Math.min(left, BURST), content);
        }
    }

    private AutoCloseable hold(JobBackend room) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        AutoCloseable holder = room.work(1, 0, 1, () -> {
            handled.incrementAndGet();
            stopped.join();
        });
        return () -> {
            stopped.complete(true);
            holder.close();
        };
    }

    private static double run(JobBackend room, int inFlight, Duration time) throws Exception {
        byte[] content = MessagePath.randomBytes(BYTES);
        Semaphore window = new Semaphore(inFlight);
        List<CompletableFuture<?>> all = new ArrayList<>();
        long begin = System.nanoTime();
        do {
            CallBenchmark.acquire(window, 1);
            all.add(room.run(content).whenComplete((result, failure) -> window.release()));
        } while (System.nanoTime() - begin < time.toNanos());
        CallBenchmark.acquire(window, inFlight);
        double perSecond = all.size() * 1e9 / (System.nanoTime() - begin);
        all.forEach(CompletableFuture::join); // throws if one has failed
        return perSecond;
    }
}
