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

    /** Returns this problem for a reader who must see no names. Only the kinds that keep their text must not name a user, room or peer. */
    Finding withoutNames() {
        return switch (kind) {
            case QUORUM, BUS, NODES, REPLICAS, FILES, VERSIONS, CLOCKS, MODES, CERTIFICATE, DISK, CLUSTER -> this;
            case STORE -> summarized("The store cannot be written.");
            case HISTORIES -> summarized("A history or a queue needs attention.");
            case DAMAGE -> summarized("Data on the disk of a node is damaged.");
            case BACKUP -> summarized("The backups need attention.");
        };
    }

    private Finding summarized(String summary) {
        return new Finding(kind, severity, summary, "For the details, run this as the node's user: unibus status");
    }

    void writeFields(JsonWriter json) {
        json.field("kind", kind.name().toLowerCase(Locale.ROOT));
        json.field("severity", severity.name().toLowerCase(Locale.ROOT));
        json.field("text", text);
        json.field("advice", advice);
    }
}
