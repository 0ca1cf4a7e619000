package io.unibus.streams.keeper;

/**
 * Names a piece of a keeper's work, in the words of the log: "queue a cannot be trimmed now".
 *
 * @param subject such as "queue a"
 * @param participle such as "trimmed"
 */
public record Chore(String subject, String participle) {}
