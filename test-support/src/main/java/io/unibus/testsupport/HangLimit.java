package io.unibus.testsupport;

import java.time.Duration;

/**
 * The one limit of all waits for something that must happen. It only ends a test that hangs, so it is far longer than
 * any success takes on a busy machine.
 */
public final class HangLimit {
    public static final int SECONDS = 120;
    public static final int MILLIS = SECONDS * 1000;
    public static final Duration DURATION = Duration.ofSeconds(SECONDS);

    private HangLimit() {}
}
