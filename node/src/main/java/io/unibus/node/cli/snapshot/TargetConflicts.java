package io.unibus.node.cli.snapshot;

import io.unibus.store.snapshot.Comparison;
import java.io.PrintWriter;

/** Prints the differences between the source and the target of an import. */
final class TargetConflicts {
    private TargetConflicts() {}

    static void print(PrintWriter err, Comparison comparison) {
        err.println("unibus: the target differs from the source: " + comparison.missing() + " records are"
                + " missing, " + comparison.differing() + " differ, and " + comparison.extra()
                + " are only in the target. None of them was changed or deleted.");
        comparison.conflicts().forEach(name -> err.println("  " + name));
        comparison.names().forEach(name -> err.println("  " + name));
        long named = comparison.conflicts().size() + (long) comparison.names().size();
        long all = comparison.missing() + comparison.differing() + comparison.extra();
        if (all > named) {
            err.println("  and " + (all - named) + " more");
        }
    }
}
