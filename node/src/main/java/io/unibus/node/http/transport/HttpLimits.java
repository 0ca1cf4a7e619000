package io.unibus.node.http.transport;

import java.time.Duration;

/**
 * The time limits for clients.
 *
 * @param head for receiving the whole head of a request
 * @param body for receiving the body of a request, or the next 128 KiB of it
 * @param linger for receiving the rest of a request that was answered early
 * @param answer for sending a whole answer
 * @param idle between two requests on one connection, and between two parts of an answer
 * @param drain for requests in progress when the server stops
 */
public record HttpLimits(
        Duration head, Duration body, Duration linger, Duration answer, Duration idle, Duration drain) {
    public static final HttpLimits DEFAULT = new HttpLimits(
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            Duration.ofMinutes(2),
            Duration.ofSeconds(60),
            Duration.ofSeconds(5));
}
