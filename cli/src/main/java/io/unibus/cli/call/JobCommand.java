package io.unibus.cli.call;

import io.unibus.cli.options.BaseCommand;
import picocli.CommandLine.Command;

/** {@code unibus job}: groups the commands for jobs. */
@Command(
        name = "job",
        description =
                "Submit and list jobs, which wait in the history of an encrypted room until `unibus serve --jobs` does them.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {JobSubmitCommand.class, JobListCommand.class},
        footer = {"", "Examples:", "  unibus job submit queue ocr --wait < page.png", "  unibus job list queue"})
public final class JobCommand extends BaseCommand {}
