package io.unibus.node.bus.login;

import java.util.Set;

/**
 * The subjects of a permission, in the form that nats-server takes: exact ones, and prefixes that end in {@code .>}.
 *
 * @param subjects never empty, which nats-server takes for all subjects
 */
public record SubjectAllowlist(Set<String> subjects) {
    private static final String WILDCARD = ".>";

    public SubjectAllowlist {
        subjects = Set.copyOf(subjects);
        if (subjects.isEmpty()) {
            throw new IllegalArgumentException("an empty list allows everything");
        }
    }

    /**
     * Returns whether nats-server permits a subscription to {@code subject}, with or without a queue group: that is,
     * whether every subject that it matches is allowed.
     */
    public boolean covers(String subject) {
        return subjects.contains(subject) || subjects.stream().anyMatch(allowed -> isBelow(allowed, subject));
    }

    private static boolean isBelow(String allowed, String subject) {
        int dot = allowed.length() - 1;
        return allowed.endsWith(WILDCARD) && subject.length() > dot && subject.startsWith(allowed.substring(0, dot));
    }
}
