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

/** {@code unibus job output}: follows what the handler of a job emits. */
@Command(
        name = "output",
        description = {
            "Print the live output of a job until it has ended.",
            "",
            "The output is not stored, so you get only what its worker still has. Gaps and restarts are marked on standard error. The exit code is 1 if the job has failed or was cancelled."
        },
        footer = {"", "Examples:", "  unibus job output team.jobs 3fa9c1"})
final class JobOutputCommand extends JobRoomCommand {
    @Parameters(index = "1", paramLabel = "ID", description = ID_HELP)
    private String id = "";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "Stop following after this long, with exit code 75. The job stays.")
    private @Nullable Duration timeout;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        withJobs(
                identity,
                jobs -> explaining(jobs, find(jobs, id), job -> printOutput(jobs, job, timeout, json.isSet())));
    }
}
