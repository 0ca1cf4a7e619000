package io.unibus.embeddednats;

/**
 * A subject that one account exports and another imports. Messages published in the exporting account reach
 * subscribers in the importing one, not the reverse.
 *
 * @param subject may end in {@code .>}
 * @param account the other account
 */
public record SharedSubject(String subject, String account) {
    public SharedSubject {
        requireSubject(subject);
    }

    static void requireSubject(String subject) {
        ConfigQuoting.requirePlain("subject", subject);
        if (subject.contains(" ")) {
            throw new IllegalArgumentException("a subject has no spaces: " + subject);
        }
    }
}
