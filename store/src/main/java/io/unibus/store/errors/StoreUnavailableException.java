package io.unibus.store.errors;

import org.jspecify.annotations.Nullable;

/**
 * Signals that nothing was written and that a later attempt may succeed: the store is busy, out of space or out of
 * reach.
 */
public non-sealed class StoreUnavailableException extends StoreException {
    private static final long serialVersionUID = 1L;

    public StoreUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
