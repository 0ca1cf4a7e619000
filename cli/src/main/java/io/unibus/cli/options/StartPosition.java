package io.unibus.cli.options;

import io.unibus.client.From;

/**
 * The place in a history at which a command begins to read.
 *
 * @param isSaved whether it is the position that the last run has saved, and this one moves
 */
public record StartPosition(From from, boolean isSaved) {
    public static final StartPosition NOW = new StartPosition(From.now(), false);
    public static final StartPosition ALL = new StartPosition(From.beginning(), false);
    static final StartPosition SAVED = new StartPosition(From.saved("listen"), true);
}
