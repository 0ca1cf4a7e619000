package io.unibus.benchmarks;

import io.unibus.client.CallException;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSearch;
import io.unibus.client.job.StepOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A process that submits jobs to the queue in its argument, and runs them. It checks the outcome of each command, and answers its
 * milliseconds. The probes for Python and TypeScript know the same commands, where their interfaces have the feature.
 *
 * <pre>
 * plain N, tasks N    submits a list of N jobs, or N jobs of a task, and reads their results
 * tenants N           the same, with a tenant for each job
 * debounce N          submits N jobs that replace each other, runs the last one, and reads the results of all
 * steps N             runs a job of 2 N plain steps
 * tries N             runs a job of N steps that succeed at their second try
 * undo N              runs a job of N steps, which then fails and undoes them
 * children N          runs a job that spawns and joins N children
 * COMMAND-story N     reads the job that this command has run last
 * fill N              submits N jobs with tags and tenants. The oldest third ends, and the others are delayed
 * show N, stats N     reads one open job of those, or their counts
 * oldest N            finds the oldest by its tag
 * latest N, tenant N  finds the latest 25 of all, or of one tenant
 * scan N              finds all
 * metrics N           makes the text for Prometheus
 * overview N          asks all that the page of a queue asks
 * agents N            asks for the page's list of agents
 * </pre>
 */
public final class FeatureProbe {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration LONG_DELAY = Duration.ofHours(1);
    private static final int BURST = 5_000;
    private static final int TENANTS = 50;
    private static final int PAGE = 25;

    private final JobQueue jobs;
    private final AtomicInteger undone = new AtomicInteger();
    private String open = "";

    private FeatureProbe(JobQueue jobs) {
        this.jobs = jobs;
    }

    /** Acts as the profile in {@code UNIBUS_PROFILE}, until its input ends. */
    public static void main(String[] arguments) throws IOException {
        try (UnibusClient client = UnibusClient.builder(Profile.load(Profile.locate()))
                .onlyNamedRooms()
                .connect()) {
            new FeatureProbe(client.room(arguments[0]).jobs())
                    .serve(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        }
    }

    private void serve(BufferedReader input) throws IOException {
        jobs.work("plain", job -> job.reply(job.tenant().orElseGet(job::text)));
        jobs.work("steps", FeatureProbe::steps);
        jobs.work("tries", FeatureProbe::tries);
        jobs.work("undo", this::undo);
        jobs.work("children", FeatureProbe::children);
        open = jobs.list().stream().findFirst().map(job -> job.id()).orElse("");
        System.out.println("ready");
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            long begin = System.nanoTime();
            if (!isRight(words[0], Integer.parseInt(words[1]))) {
                throw new IllegalStateException(line + " has a wrong outcome");
            }
            System.out.println((System.nanoTime() - begin) / 1e6);
        }
    }

    private boolean isRight(String command, int size) {
        return switch (command) {
            case "plain" -> areNumbers(resultsOf(jobs.submitAll(listOf(size, FeatureProbe::plain))));
            case "tenants" ->
                areNumbers(resultsOf(jobs.submitAll(listOf(size, number -> plain(0).tenant(String.valueOf(number))))));
            case "debounce" -> debounce(size).equals(listOf(size, number -> String.valueOf(size - 1)));
            case "steps", "tries", "children" -> resultOf(command, size).equals(String.valueOf(size));
            case "undo" -> undoes(size);
            case "fill" -> fill(size);
            case "show" -> jobs.find(open).orElseThrow().details().due().isPresent();
            case "stats" -> jobs.stats().services().stream().anyMatch(one -> one.delayed() == size - size / 3);
            case "oldest" -> count(JobQuery.all().tag("order", "0"), PAGE) == 1;
            case "latest" -> count(JobQuery.all(), PAGE) == PAGE;
            case "tenant" -> count(JobQuery.all().tenant("0"), PAGE) == Math.min(PAGE, size / TENANTS);
            case "scan" -> count(JobQuery.all(), Integer.MAX_VALUE) == size;
            case "metrics" -> QueueAdmin.of(jobs).metrics().contains("\"delayed\"} " + (size - size / 3));
            default -> throw new IllegalArgumentException("there is no command " + command);
        };
    }

    private static <T> List<T> listOf(int size, IntFunction<T> element) {
        return IntStream.range(0, size).mapToObj(element).toList();
    }

    private static JobRequest plain(int number) {
        return JobRequest.to("plain").text(String.valueOf(number));
    }

    private static boolean areNumbers(List<String> texts) {
        return texts.equals(listOf(texts.size(), String::valueOf));
    }

    private static List<String> resultsOf(List<JobHandle> handles) {
        List<CompletableFuture<JobResult>> results =
                handles.stream().map(JobHandle::result).toList();
        return results.stream()
                .map(result -> result.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join()
                        .text())
                .toList();
    }

    private String resultOf(String service, int size) {
        return jobs.submit(service, String.valueOf(size)).await(LIMIT).text();
    }

    private List<String> debounce(int size) {
        List<JobHandle> burst =
                jobs.submitAll(listOf(size, number -> plain(number).group("one").debounce(LONG_DELAY)));
        burst.get(size - 1).runNow();
        return resultsOf(burst);
    }

    private boolean undoes(int size) {
        undone.set(0);
        try {
            var unused = resultOf("undo", size);
            return false;
        } catch (CallException e) {
            return e.code().equals("refused") && undone.get() == size;
        }
    }

    private boolean fill(int size) {
        List<JobRequest> all = listOf(size, number -> {
            JobRequest request =
                    plain(number).tenant(String.valueOf(number % TENANTS)).tag("order", String.valueOf(number));
            return number < size / 3 ? request : request.delay(LONG_DELAY);
        });
        for (int done = 0; done < size / 3; done += BURST) {
            var unused = resultsOf(jobs.submitAll(all.subList(done, Math.min(size / 3, done + BURST))));
        }
        return jobs.submitAll(all.subList(size / 3, size)).size() == size - size / 3;
    }

    private int count(JobQuery query, int limit) {
        JobSearch search = jobs.search(query);
        int count = 0;
        for (; count < limit && search.hasNext(); count++) {
            search.next();
        }
        return count;
    }

    private static void steps(IncomingJob job) throws Exception {
        for (int i = 0; i < 2 * Integer.parseInt(job.text()); i++) {
            job.step("step" + i, () -> "x");
        }
        job.reply(job.text());
    }

    private static void tries(IncomingJob job) throws Exception {
        AtomicInteger tries = new AtomicInteger();
        for (int i = 0; i < Integer.parseInt(job.text()); i++) {
            job.step("step" + i, StepOption.attempts(2, Duration.ofMillis(1)), () -> {
                if (tries.incrementAndGet() % 2 == 1) {
                    throw new IOException("the first try fails");
                }
                return "x";
            });
        }
        job.reply(String.valueOf(tries.get() / 2));
    }

    private void undo(IncomingJob job) throws Exception {
        for (int i = 0; i < Integer.parseInt(job.text()); i++) {
            job.step("step" + i, StepOption.undo(value -> undone.incrementAndGet()), () -> "x");
        }
        throw JobFailureException.permanent("refused", "the steps must be undone");
    }

    private static void children(IncomingJob job) {
        List<JobRequest> children = listOf(Integer.parseInt(job.text()), FeatureProbe::plain);
        List<String> results = job.join(job.spawnAll("child", children)).stream()
                .map(JobResult::text)
                .toList();
        job.reply(areNumbers(results) ? String.valueOf(results.size()) : "wrong");
    }
}
