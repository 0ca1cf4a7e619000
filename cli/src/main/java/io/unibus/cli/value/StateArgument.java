package io.unibus.cli.value;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.job.JobPhase;
import java.io.File;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** A value of {@code --state} as it was typed. It names a state directory, but its user may have meant a filter. */
public record StateArgument(String text) {
    /** Warns of each value that a command takes for a state directory although it may be a filter. */
    public static void warnOfDoubts(CommandSpec command) {
        for (String text : command.findOption("--state").originalStringValues()) {
            new StateArgument(text)
                    .doubt(filtersByState(command))
                    .ifPresent(doubt -> command.commandLine().getErr().println("unibus: " + PrintableText.of(doubt)));
        }
        command.commandLine().getErr().flush();
    }

    /** Returns whether a command also reads the option as the states of jobs. */
    public static boolean filtersByState(CommandSpec command) {
        return command.findOption("--phase") != null;
    }

    /** Returns the warning for this value, if it needs one. */
    public Optional<String> doubt(boolean hasFilter) {
        if (text.isEmpty() || isMeantAsDirectory(hasFilter)) {
            return Optional.empty();
        }
        return Optional.of("--state '" + text + "' names a state directory, and filters nothing: "
                + (hasFilter ? "for a filter, use --phase; " : "")
                + "for a directory, write ./ before its name to end this warning");
    }

    /** Returns whether the value is neither written as a path nor names an existing state directory. */
    public boolean isMistypedFilter() {
        return text.isEmpty() || !(isMeantAsDirectory(/* hasFilter= */ true) || isStateDirectory());
    }

    private boolean isMeantAsDirectory(boolean hasFilter) {
        if (isPath()) {
            return !Stream.of(text.split("[/\\\\]", -1)).allMatch(StateArgument::isPhase);
        }
        // An earlier command may have made the directory from a mistaken filter.
        return !hasFilter && isStateDirectory() && Stream.of(text.split("\\W")).noneMatch(StateArgument::isPhase);
    }

    /** Returns whether the value has a slash or a backslash. */
    public boolean isPath() {
        return text.contains("/") || text.contains("\\");
    }

    /** Returns whether the value names an existing state directory. */
    public boolean isStateDirectory() {
        return new File(text, "rooms").isDirectory(); // unlike Path, takes any text
    }

    private static boolean isPhase(String word) {
        return Stream.of(JobPhase.values()).anyMatch(phase -> phase.name().equalsIgnoreCase(word));
    }
}
