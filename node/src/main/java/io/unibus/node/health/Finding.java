package io.unibus.node.health;

import io.unibus.protocol.JsonWriter;
import java.util.Locale;

/**
 * A problem of a node or its cluster.
 *
 * @param text what is wrong, as whole sentences
 * @param advice what to do, as whole sentences; one that ends in a command has no full stop
 */
public record Finding(Kind kind, Severity severity, String text, String advice) {
    /** The part that has the problem. */
    public enum Kind {
        QUORUM,
        STORE,
        BUS,
        NODES,
        REPLICAS,
        HISTORIES,
        FILES,
        VERSIONS,
        CLOCKS,
        MODES,
        CERTIFICATE,
        DISK,
        DAMAGE,
        BACKUP,
        CLUSTER
    }

    /** The urgency of a problem, the worst first. */
    public enum Severity {
        /** Something fails now, or is about to. */
        CRITICAL,
        WARNING
    }

    static Finding critical(Kind kind, String text, String advice) {
        return new Finding(kind, Severity.CRITICAL, text, advice);
    }

    static Finding warning(Kind kind, String text, String advice) {
        return new Finding(kind, Severity.WARNING, text, advice);
    }

    void writeFields(JsonWriter json) {
        json.field("kind", kind.name().toLowerCase(Locale.ROOT));
        json.field("severity", severity.name().toLowerCase(Locale.ROOT));
        json.field("text", text);
        json.field("advice", advice);
    }
}
