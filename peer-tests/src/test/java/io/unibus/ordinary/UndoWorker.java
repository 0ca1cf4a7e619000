package io.unibus.ordinary;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The Java worker of {@link UndoWorkersIT}, which explains its words. */
final class UndoWorker {
    private final IncomingJob job;
    private final String name;

    private UndoWorker(IncomingJob job, String name) {
        this.job = job;
        this.name = name;
    }

    public static void main(String[] arguments) throws IOException {
        try (UnibusClient client = UnibusClient.builder().stateless().connect()) {
            client.room("orders")
                    .jobs()
                    .work(ServiceOffer.named("order").concurrency(16).parkAtOnce(true), UndoWorker::handle);
            System.in.readAllBytes();
        }
    }

    private static void handle(IncomingJob job) throws Exception {
        List<String> words = List.of(job.text().split(" ", -1));
        UndoWorker order = new UndoWorker(job, words.get(0));
        for (String word : words.subList(1, words.size())) {
            try {
                order.follow(word);
            } catch (JobFailureException e) {
                throw e;
            } catch (RuntimeException e) {
                job.voidStep("fallback", () -> order.write("fallback"));
                throw e;
            }
        }
    }

    private void follow(String word) throws Exception {
        switch (word) {
            case "sleep" -> job.sleep(word, Duration.ofHours(1));
            case "nap" -> job.sleep(word, Duration.ofSeconds(1));
            case "signal" -> job.waitForSignal("go");
            case "child" ->
                job.join(List.of(job.spawn(word, JobRequest.to("order").text(name + " flaky sleep"))));
            case "work" -> job.voidStep(word, () -> awaitGo("working"));
            case "path" -> job.voidStep(mayGo() ? "new" : "old", () -> write(mayGo() ? "new" : "old"));
            case "fail" -> throw JobFailureException.permanent("sold-out", "nothing is left");
            default ->
                job.step(word, StepOption.undo(this::undo), () -> {
                    if (word.equals("slow")) {
                        awaitGo("working");
                    }
                    write("+" + word);
                    return word;
                });
        }
    }

    private void undo(String word) throws Exception {
        if (word.equals("flaky") && !Files.readString(Path.of(name)).contains("error")) {
            write("error");
            throw new IOException("the warehouse is busy");
        }
        if (word.equals("broken") && !mayGo()) {
            throw JobFailureException.permanent("closed", "the warehouse is closed");
        }
        if (word.equals("hang") && !mayGo()) {
            awaitGo("hanging");
        }
        write("-" + word);
    }

    private boolean mayGo() {
        return Files.exists(Path.of(name + ".go"));
    }

    private void awaitGo(String effect) throws IOException, InterruptedException {
        write(effect);
        while (!mayGo()) {
            Thread.sleep(50);
        }
    }

    private void write(String effect) throws IOException {
        Files.writeString(Path.of(name), effect + " ", CREATE, APPEND);
    }
}
