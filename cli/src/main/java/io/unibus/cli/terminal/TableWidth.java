package io.unibus.cli.terminal;

import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shortens what is in tables to the width of the terminal; elsewhere, and with {@code --wide}, nothing. */
public final class TableWidth {
    private static final int MAX_ID_LENGTH = 12;
    private static final int KEPT_LENGTH = 4;

    @Option(
            names = "--wide",
            description = "Print all columns in full. This is the default if the output is not a terminal.")
    private boolean wide;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    boolean isNarrow() {
        return !wide && TerminalProbe.isTerminal(TerminalProbe.OUTPUT);
    }

    /** Returns an endpoint or the id of a room as a cell of a table. */
    public String id(Object id) {
        return isNarrow() ? shortened(id.toString()) : id.toString();
    }

    public String time(Instant time) {
        return isNarrow() ? age(Duration.between(time, Clock.systemUTC().instant())) : time.toString();
    }

    /** Prints a table, on a terminal in the columns that it has. */
    public void print(TextTable table, PrintWriter out) {
        table.print(out, isNarrow() ? command.usageMessage().width() : Integer.MAX_VALUE);
    }

    /** Prints a table of one row: on a terminal as a line for each column, so that nothing needs to be shortened. */
    public void printOne(TextTable table, PrintWriter out) {
        if (isNarrow()) {
            table.printVertically(out);
        } else {
            table.print(out);
        }
    }

    /** Returns the first and last characters of a long id, like {@code UABC…WXYZ}. */
    static String shortened(String id) {
        return id.length() <= MAX_ID_LENGTH
                ? id
                : id.substring(0, KEPT_LENGTH) + "…" + id.substring(id.length() - KEPT_LENGTH);
    }

    /** Returns an age in its largest unit, like {@code 3h ago}. */
    public static String age(Duration age) {
        if (age.toDays() >= 2) {
            return age.toDays() + "d ago";
        }
        if (age.toHours() >= 2) {
            return age.toHours() + "h ago";
        }
        return age.toMinutes() >= 2 ? age.toMinutes() + "m ago" : Math.max(0, age.toSeconds()) + "s ago";
    }
}
