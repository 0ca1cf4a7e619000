package io.unibus.client.internal.queue.metrics;

/** Builds the metrics of one queue in the text format of Prometheus. Used by one thread. */
final class MetricsText {
    /** The value of a label for all that exceed its bound. No service and no code can have this name. */
    static final String OTHER = "(other)";

    /** The most services that have a label of their own. */
    static final int MAX_SERVICES = 1_000;

    private final StringBuilder text = new StringBuilder();
    private final String room;
    private String family = "";

    MetricsText(String room) {
        this.room = room;
    }

    /** Begins a metric, to which the next samples belong. */
    MetricsText family(String name, String type, String help) {
        family = name;
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        return this;
    }

    /** Adds a sample, whose labels are names and values in turn. */
    MetricsText sample(Number value, String... labels) {
        return part("", value, labels);
    }

    /** Adds a sample whose name has a suffix, as those of a histogram. */
    MetricsText part(String suffix, Number value, String... labels) {
        text.append(family).append(suffix).append('{');
        label("room", room);
        for (int i = 0; i < labels.length; i += 2) {
            text.append(',');
            label(labels[i], labels[i + 1]);
        }
        text.append("} ").append(value).append('\n');
        return this;
    }

    private void label(String name, String value) {
        text.append(name)
                .append("=\"")
                .append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
                .append('"');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
