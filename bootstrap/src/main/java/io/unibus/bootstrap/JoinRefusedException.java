package io.unibus.bootstrap;

/** Thrown when a node may not join the others with its data directory. The message says why, and what to do. */
public final class JoinRefusedException extends RuntimeException {
    /** The message for a node that was removed, whether it starts or has never stopped. */
    public static final String REMOVED =
            "this node was removed from its cluster, so it does not join again with its old data. To do: stop it for good"
                    + " (systemctl disable --now unibus); to add this host as a new node, start it with an empty data"
                    + " directory";

    private static final long serialVersionUID = 1L;

    private final boolean diverged;

    public JoinRefusedException(String message, boolean diverged) {
        super(message);
        this.diverged = diverged;
    }

    /** Returns whether the others serve on without some of the data in the directory. */
    public boolean diverged() {
        return diverged;
    }
}
