package io.unibus.cli.terminal;

import java.io.PrintWriter;
import java.util.List;

/** A table as plain text that prints each row at once. A cell that is wider than its column moves the rest of its row. */
public final class StreamedTable {
    private final PrintWriter out;
    private final List<Integer> widths;

    public StreamedTable(PrintWriter out, List<Integer> widths) {
        this.out = out;
        this.widths = List.copyOf(widths);
    }

    public void row(List<String> cells) {
        StringBuilder line = new StringBuilder();
        int excess = 0;
        for (int column = 0; column < cells.size(); column++) {
            String cell = PrintableText.of(cells.get(column));
            int free = widths.get(column) - DisplayWidth.of(cell) - excess;
            line.append(cell).append(" ".repeat(Math.max(0, free) + TextTable.GAP));
            excess = Math.max(0, -free);
        }
        out.println(line.toString().stripTrailing());
    }
}
