package io.unibus.gateway.port;

import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.MalformedException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A port as a service of a room. The form is a part of the service's name, so no call reaches an end that speaks another.
 *
 * @param name as its users write it
 */
public record PortService(String name, Form form) {
    /** The connections that one end carries at once. Their buffers fit into the launcher's heap. */
    public static final int MAX_CONNECTIONS = 512;

    /** The bytes that wait in all connections of an exposed port: 96 MiB with the launcher's heap. */
    public static final long BUFFER_BYTES = Runtime.getRuntime().maxMemory() / 8 * 3;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,48}");

    /** The protocols that a port carries. */
    public enum Form {
        TCP,
        HTTP,
        A2A
    }

    /** @throws MalformedException when the name has another form */
    public PortService {
        if (!NAME.matcher(name).matches()) {
            throw new MalformedException("name", "must be 1 to 48 characters of A-Z a-z 0-9 . _ -");
        }
    }

    /** Returns the name that calls use, and {@code unibus who} shows. */
    public String service() {
        return form.name().toLowerCase(Locale.ROOT) + "/" + name;
    }

    boolean isOfferedBy(InstanceInfo instance) {
        return instance.services().stream()
                .anyMatch(offered -> !offered.takesJobs() && offered.name().equals(service()));
    }

    /** Returns the member of an instance as the logs of ports name it. */
    public static String memberOf(InstanceInfo instance) {
        String endpoint = instance.endpoint().nkey();
        return instance.name().map(name -> name.value() + " (" + endpoint + ")").orElse(endpoint);
    }
}
