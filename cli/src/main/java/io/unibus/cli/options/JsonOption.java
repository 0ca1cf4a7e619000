package io.unibus.cli.options;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.protocol.JsonWriter;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The option {@code --json}, which prints a result as JSON instead of text. */
public final class JsonOption {
    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    public boolean isSet() {
        return json;
    }

    /** Prints a single result: its fields as a JSON object, or with {@code printText}. */
    public void print(PrintWriter out, Consumer<JsonWriter> fields, Runnable printText) {
        if (json) {
            out.println(PrintableText.ofJson(JsonWriter.object(fields)));
        } else {
            printText.run();
        }
    }

    /** Prints a list: as a JSON array of objects, or with {@code printText}. */
    public <T> void print(PrintWriter out, Collection<T> items, BiConsumer<T, JsonWriter> fields, Runnable printText) {
        if (json) {
            out.println(PrintableText.ofJson(JsonWriter.array(items, fields)));
        } else {
            printText.run();
        }
    }
}
