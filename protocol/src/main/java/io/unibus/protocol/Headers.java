package io.unibus.protocol;

/** Names of the HTTP header fields that unibus defines. */
public final class Headers {
    /** Names the caller when requests are not signed; the value is an {@link Endpoint}. */
    public static final String ENDPOINT = "Unibus-Endpoint";

    /** Asks for the fields that later versions have added to answers; the value is that of an {@link ApiLevel}. */
    public static final String API_LEVEL = "Unibus-Api-Level";

    private Headers() {}
}
