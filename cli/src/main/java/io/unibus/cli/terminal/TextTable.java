package io.unibus.cli.terminal;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A table as plain text, each column as wide as its widest cell. */
public final class TextTable {
    static final int GAP = 2;
    /** The width below which no column is shortened. */
    private static final int LEAST_WIDTH = 9;

    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... heading) {
        rows.add(List.of(heading));
    }

    public void row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(PrintableText.of(String.valueOf(cell)));
        }
        rows.add(row);
    }

    public void print(PrintWriter out) {
        print(out, Integer.MAX_VALUE);
    }

    /** Prints the table in at most so many columns of the terminal: shortens the widest cells in their middle. */
    void print(PrintWriter out, int columns) {
        int[] widths = widths();
        int excess = Arrays.stream(widths).sum() + GAP * (widths.length - 1) - columns;
        for (int widest = widest(widths); excess > 0 && widths[widest] > LEAST_WIDTH; widest = widest(widths)) {
            widths[widest]--;
            excess--;
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                String cell = DisplayWidth.shortened(row.get(column), widths[column]);
                line.append(cell).append(" ".repeat(widths[column] - DisplayWidth.of(cell) + GAP));
            }
            out.println(line.toString().stripTrailing());
        }
    }

    /** Prints the first row as a line for each column: heading, then cell. */
    void printVertically(PrintWriter out) {
        TextTable vertical = new TextTable(rows.get(0).get(0), rows.get(1).get(0));
        for (int column = 1; column < rows.get(0).size(); column++) {
            vertical.row(rows.get(0).get(column), rows.get(1).get(column));
        }
        vertical.print(out);
    }

    private int[] widths() {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], DisplayWidth.of(row.get(column)));
            }
        }
        return widths;
    }

    private static int widest(int[] widths) {
        int widest = 0;
        for (int column = 1; column < widths.length; column++) {
            widest = widths[column] > widths[widest] ? column : widest;
        }
        return widest;
    }
}
