package io.unibus.cli.terminal;

import java.util.Map;

/** The user's {@code LC_ALL}, which the launcher replaces for Java if its encoding is not UTF-8. */
public final class UserLocale {
    /** Set by the launcher when it replaces the variable. It is empty if the user had none. */
    private static final String PROPERTY = "unibus.user.LC_ALL";

    private UserLocale() {}

    /** Undoes the launcher's change in the environment of a child process. */
    public static void restoreIn(Map<String, String> environment) {
        String original = System.getProperty(PROPERTY);
        if (original != null) {
            environment.compute("LC_ALL", (name, replaced) -> original.isEmpty() ? null : original);
        }
    }
}
