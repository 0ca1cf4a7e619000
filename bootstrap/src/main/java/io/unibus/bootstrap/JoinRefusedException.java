package io.unibus.bootstrap;

/** Thrown when a node may not join the others with its data directory. The message says why, and what to do. */
public final class JoinRefusedException extends RuntimeException {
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
