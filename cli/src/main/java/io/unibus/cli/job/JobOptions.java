package io.unibus.cli.job;

import io.unibus.cli.call.StandardInput;
import io.unibus.cli.job.selection.TagArguments;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.HeaderOption;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.file.ContentSpool;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that {@code job submit}, {@code job schedule} and {@code job spawn} share. */
final class JobOptions {
    static final String TOO_LONG = "a line has at most " + JobRequest.MAX_BYTES + " bytes: submit it without --lines";

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Jobs with a higher number start first; it may be negative. Default: 0.")
    private int priority;

    @Option(
            names = "--group",
            paramLabel = "KEY",
            description = "Run the jobs of this group one at a time, in their order.")
    private @Nullable String group;

    @Option(
            names = "--tenant",
            paramLabel = "NAME",
            description = "The customer whose job this is. Tenants take fair turns, and children inherit theirs.")
    private @Nullable String tenant;

    @Option(
            names = "--tag",
            paramLabel = "NAME=VALUE",
            description = "A tag by which `unibus job list` finds the job and its children. Can be repeated.")
    private List<String> tags = List.of();

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description = "Stop each attempt after this long, like 5m. Default: the worker's limit, if any.")
    private @Nullable Duration timeLimit;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "How often the job is tried. Default: the worker's choice, or else 5.")
    private @Nullable Long attempts;

    @Option(
            names = "--backoff",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description = "The delay after the first failed attempt. Later delays double, up to 1h."
                    + " Default: the worker's choice, or else 1s.")
    private @Nullable Duration backoff;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description = "How long its worker may be silent before another takes the job. Default: 60s.")
    private @Nullable Duration lease;

    @Option(
            names = "--inline-limit",
            paramLabel = "SIZE",
            converter = ArgumentConverters.ToByteLimit.class,
            description = "Store a larger content as a file, which only its worker downloads. Default: 896KiB.")
    private @Nullable Long inlineLimit;

    @Mixin
    private final HeaderOption headers = new HeaderOption();

    JobRequest requestTo(String service) {
        JobRequest request = JobRequest.to(service).priority(priority);
        request = group == null ? request : request.group(group);
        request = tenant == null ? request : request.tenant(tenant);
        request = timeLimit == null ? request : request.timeLimit(timeLimit);
        request = attempts == null ? request : request.attempts((int) Math.min(attempts, Integer.MAX_VALUE));
        request = backoff == null ? request : request.backoff(backoff);
        request = lease == null ? request : request.lease(lease);
        request = inlineLimit == null ? request : request.inlineLimit(inlineLimit);
        for (Map.Entry<String, String> tag : TagArguments.parse(tags).entrySet()) {
            request = request.tag(tag.getKey(), tag.getValue());
        }
        for (Map.Entry<String, String> header : headers.entries()) {
            request = request.header(header.getKey(), header.getValue());
        }
        return request;
    }

    /** Runs an action with a request whose content is the words, or standard input if there are none. */
    static void withBody(JobRequest request, List<String> words, PrintWriter err, Consumer<JobRequest> action) {
        if (!words.isEmpty()) {
            action.accept(request.text(String.join(" ", words)));
            return;
        }
        try (ContentSpool spool = new ContentSpool()) {
            StandardInput.open(err).transferTo(spool);
            action.accept(request.content(JobContent.of(MessageType.BYTES, spool.size(), spool::open)));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    static FatalException unreadable(IOException cause) {
        return new FatalException(ExitCode.UNEXPECTED, "cannot read standard input: " + cause.getMessage(), cause);
    }

    /** Reads the value of {@code --if-busy}. */
    static final class IfBusyConverter implements ITypeConverter<IfBusy> {
        @Override
        public IfBusy convert(String text) {
            return Stream.of(IfBusy.values())
                    .filter(choice -> JsonViews.word(choice).equalsIgnoreCase(text.strip()))
                    .findAny()
                    .orElseThrow(
                            () -> new TypeConversionException("it must be wait, skip or replace, not '" + text + "'"));
        }
    }
}
