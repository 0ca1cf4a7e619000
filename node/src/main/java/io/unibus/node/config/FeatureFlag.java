package io.unibus.node.config;

import java.util.List;
import java.util.Locale;

/** A feature that is rolled out in steps. */
public enum FeatureFlag {
    DECENTRALIZED("off", "on"),
    BUS_AUTH("off", "soft", "enforce"),
    BUS_TLS("off", "on");

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> states;

    FeatureFlag(String... states) {
        this.states = List.of(states);
    }

    /** Returns the key in the file of flags, such as {@code bus-auth}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the state of a node that is given neither the flag nor its option. */
    String defaultState() {
        return this == BUS_AUTH ? "enforce" : "off";
    }

    /** Returns the states in order, from not rolled out to fully rolled out. */
    List<String> states() {
        return states;
    }
}
