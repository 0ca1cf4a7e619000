package io.unibus.client.internal.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds a variable for the identity that is empty, as a missing secret leaves it. */
public final class EmptyVariable {
    private static final List<String> NAMES = List.of("UNIBUS_PROFILE_SECRET", "UNIBUS_PROFILE", "UNIBUS_IDENTITY");

    private EmptyVariable() {}

    /** Returns a clause that names it, unless another of these variables has a value. */
    public static Optional<String> describe(Map<String, String> environment) {
        return NAMES.stream()
                        .allMatch(name -> environment.getOrDefault(name, "").isEmpty())
                ? NAMES.stream().filter(environment::containsKey).findFirst().map(name -> name + " is set but empty")
                : Optional.empty();
    }
}
