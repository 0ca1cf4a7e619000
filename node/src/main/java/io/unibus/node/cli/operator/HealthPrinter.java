package io.unibus.node.cli.operator;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.protocol.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints the verdict, the budgets, the histories and the files in a node's status. */
final class HealthPrinter {
    private HealthPrinter() {}

    /** Prints the verdict, and each problem with what to do. */
    static void printVerdict(JsonObject health, PrintWriter out) {
        String verdict = health.requiredString("verdict").replace('-', ' ').toUpperCase(Locale.ROOT);
        out.println(PrintableText.of(verdict + ": " + health.requiredString("summary")));
        for (JsonObject problem : health.objects("problems")) {
            out.println(PrintableText.of("  - " + problem.requiredString("text")));
            out.println(PrintableText.of("    " + problem.requiredString("advice")));
        }
    }

    /** Prints how many rooms need work after a member has gone. That is up to their owners, so it changes no verdict. */
    static void printUpkeep(JsonObject rooms, PrintWriter out) {
        long due = rooms.requiredLong("rekey_due");
        long orphans = rooms.requiredLong("without_owner");
        if (due > 0) {
            out.println(
                    "Rooms that need a rekey: " + due + ". An owner of each must run `unibus room rekey --all --due`,"
                            + " or for a revoked owner `unibus room remove --all ENDPOINT`.");
        }
        if (orphans > 0) {
            out.println("Rooms without an active owner: " + orphans
                    + ". An admin can free each subject with `unibus room delete ROOM`.");
        }
        if (due + orphans > 0) {
            out.println("`unibus room list --all` shows these rooms to an admin.");
        }
    }

    /** Prints the budgets that apply, which a small disk can make lower than the configured ones. */
    static void printBudgets(JsonObject budgets, PrintWriter out) {
        out.println();
        out.println("Budgets, within a disk share of " + size(budgets.requiredLong("disk_share_bytes")) + ":");
        out.println("  " + size(budgets.requiredLong("history_max_bytes")) + " for queues and own streams, of which "
                + size(budgets.requiredLong("history_reserved_bytes")) + " are reserved");
        out.println("  " + size(budgets.requiredLong("shared_history_max_bytes")) + " for shared histories");
        out.println("  " + size(budgets.requiredLong("file_max_bytes")) + " for files");
    }

    /** Prints the total usage, and the histories that are not whole. Prints nothing if no room has a history. */
    static void printHistories(JsonObject histories, PrintWriter out) {
        long count = histories.requiredLong("count");
        if (count == 0) {
            return;
        }
        long messages = histories.requiredLong("messages");
        long whole = histories.requiredLong("whole");
        out.println();
        out.println("Histories: " + count + ", " + whole + " with all replicas current; " + messages
                + (messages == 1 ? " message, " : " messages, ") + size(histories.requiredLong("bytes")) + " of "
                + size(histories.requiredLong("max_bytes")));
        histories
                .object("shared")
                .ifPresent(shared -> out.println("Shared: " + shared.requiredLong("count") + " of them, in "
                        + shared.requiredLong("streams") + " streams; " + size(shared.requiredLong("bytes")) + " of "
                        + size(shared.requiredLong("max_bytes"))));
        List<JsonObject> shown = histories.objects("not_whole");
        if (shown.isEmpty()) {
            return;
        }
        TextTable table = new TextTable("HISTORY OF", "LEADER", "QUORUM", "REPLICAS");
        shown.forEach(history -> addRow(table, history.requiredString("room"), history));
        table.print(out);
        if (count - whole > shown.size() && histories.object("shared").isEmpty()) {
            out.println("and " + (count - whole - shown.size()) + " more");
        }
    }

    /** Prints the usage of stored files, and their replicas unless all are current. */
    static void printFiles(JsonObject files, PrintWriter out) {
        out.println();
        out.println(
                "Files: " + files.requiredLong("count") + " stored, " + files.requiredLong("uploads") + " incomplete; "
                        + size(files.requiredLong("reserved_bytes")) + " of " + size(files.requiredLong("max_bytes")));
        if (!files.requiredBoolean("whole")) {
            TextTable table = new TextTable("STORAGE OF", "LEADER", "QUORUM", "REPLICAS");
            addRow(table, "files", files);
            table.print(out);
        }
    }

    /** Adds the name, leader, quorum and replicas of a bucket or history. */
    static void addRow(TextTable table, String name, JsonObject group) {
        table.row(
                name,
                group.string("leader").orElse("none"),
                group.requiredBoolean("quorum") ? "yes" : "NO",
                group.objects("replicas").stream().map(HealthPrinter::replica).collect(Collectors.joining(", ")));
    }

    private static String replica(JsonObject replica) {
        String name = replica.requiredString("name");
        if (replica.requiredBoolean("offline")
                || replica.number("last_sequence").isEmpty()) {
            return name + " (missing)";
        }
        long lag = replica.requiredLong("lag");
        if (lag > 0) {
            return name + " (behind by " + lag + ")";
        }
        return replica.requiredBoolean("current") ? name : name + " (not current)";
    }

    private static String size(long bytes) {
        int unit = Math.min(4, (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
        return unit == 0
                ? bytes + " B"
                : String.format(Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, unit), "KMGT".charAt(unit - 1));
    }
}
