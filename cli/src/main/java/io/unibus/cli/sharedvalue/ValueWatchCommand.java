package io.unibus.cli.sharedvalue;

import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.job.ValueWatch;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus value watch}: prints values and their changes. */
@Command(
        name = "watch",
        description = {
            "Print a line for each value, and then one for each change, until Ctrl-C.",
            "",
            "Of changes in quick succession, you may see only the last. With --json, a deleted value has the version 0."
        },
        footer = {"", "Examples:", "  unibus value watch team.jobs settings/"})
final class ValueWatchCommand extends ValueSubcommand {
    private static final Duration ROUND = Duration.ofHours(1);

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "The beginning of the names. Default: all names.")
    private String prefix = "";

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        withValues(identity, values -> {
            try (ValueWatch watch = values.watch(prefix);
                    PipeWatcher pipe = new PipeWatcher(watch::close)) {
                pipe.start();
                boolean isOpen = true;
                while (isOpen && !out().checkError() && !System.out.checkError()) {
                    isOpen = printNext(watch);
                }
            }
        });
    }

    /** Returns whether more may come. */
    private boolean printNext(ValueWatch watch) {
        try {
            Optional<ValueWatch.ValueChange> change = watch.next(ROUND);
            change.ifPresent(this::print);
            return change.isPresent();
        } catch (CallException e) {
            if (!e.code().equals(CallException.DEADLINE)) {
                throw e;
            }
            return true;
        }
    }

    private void print(ValueWatch.ValueChange change) {
        if (json.isSet()) {
            printJson(view(change.name(), change.value()));
            return;
        }
        String state = change.value()
                .map(value -> " = " + PrintableText.of(value.content().bytes()))
                .orElse(" is deleted");
        out().println(PrintableText.of(change.name()) + state);
    }
}
