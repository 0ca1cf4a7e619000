package io.unibus.node.cli.snapshot;

import io.unibus.protocol.JsonWriter;
import io.unibus.streams.file.FileScope;
import java.io.PrintWriter;
import java.util.Locale;

/** The part of a command's result that tells what became of stored files. It is silent if there are none. */
record FileReport(long written, long alreadyThere, LeftOut leftOut) {
    static final FileReport NONE = new FileReport(0, 0, LeftOut.NONE);
    static final FileReport ALL_LEFT = new FileReport(0, 0, LeftOut.ALL);

    enum LeftOut {
        NONE,
        ALL_BUT_JOBS,
        ALL
    }

    static FileReport of(long written, long alreadyThere, FileScope scope) {
        return new FileReport(written, alreadyThere, scope == FileScope.ALL ? LeftOut.NONE : LeftOut.ALL_BUT_JOBS);
    }

    void writeField(JsonWriter json) {
        if (!equals(NONE)) {
            json.object("files", fields -> {
                fields.field("written", written);
                fields.field("already_there", alreadyThere);
                fields.field("left_out", leftOut.name().toLowerCase(Locale.ROOT).replace('_', '-'));
            });
        }
    }

    void print(String verb, PrintWriter out) {
        if (written + alreadyThere > 0) {
            out.println(written + " stored files " + verb
                    + (alreadyThere > 0 ? ", " + alreadyThere + " were there already" : ""));
        }
        if (leftOut != LeftOut.NONE) {
            out.println(
                    leftOut == LeftOut.ALL
                            ? "all stored files left out"
                            : "stored files left out, except the contents and results of jobs");
        }
    }
}
