package io.unibus.cli.job;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.JsonOption;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus job result}: waits for a job, and prints its result. */
@Command(
        name = "result",
        description = {
            "Wait for a job, and print its result.",
            "",
            "The exit code is 1 if the job has failed or was cancelled. Ctrl-C stops only the wait."
        },
        footer = {"", "Examples:", "  unibus job result team.jobs 3fa9c1 --timeout 10m > page.txt"})
final class JobResultCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "ID", description = ID_HELP)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String id;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "Give up the wait after this long, with exit code 75. The job stays.")
    private @Nullable Duration timeout;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        withJobs(identity, jobs -> explaining(jobs, find(jobs, id), job -> printResult(job, timeout, json.isSet())));
    }
}
