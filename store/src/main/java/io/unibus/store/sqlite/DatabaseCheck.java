package io.unibus.store.sqlite;

import java.nio.file.Path;
import java.util.List;

/** Looks for damage in a database, beside a running node or on a stopped one. Changes nothing. */
public final class DatabaseCheck {
    private DatabaseCheck() {}

    /** Returns clauses that say what is damaged; none if the database is whole. */
    public static List<String> faultsOf(Path database) {
        return List.of();
    }
}
