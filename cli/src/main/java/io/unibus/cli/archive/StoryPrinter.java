package io.unibus.cli.archive;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.job.JobDetails;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Function;

/** Prints a line for each job that ends. */
public final class StoryPrinter implements StorySink {
    private final PrintWriter out;
    private final Optional<Function<JobDetails, String>> asText;

    /** @param asText empty for JSON */
    public StoryPrinter(PrintWriter out, Optional<Function<JobDetails, String>> asText) {
        this.out = out;
        this.asText = asText;
    }

    @Override
    public void ended(JobStory story, String cursor) {
        asText.ifPresentOrElse(
                row -> out.println(PrintableText.of(row.apply(story.job()))),
                () -> StoryLines.write(story, cursor, out::print));
    }

    @Override
    public void skipped(StoryFeed.Gap gap, String cursor) {
        if (asText.isEmpty()) {
            out.print(StoryLines.of(gap, cursor));
        }
    }

    @Override
    public boolean flush(String cursor) {
        return !out.checkError() && !System.out.checkError();
    }
}
