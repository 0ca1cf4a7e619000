package io.unibus.embeddednats;

import java.util.List;

/**
 * Passes the messages on a subject from one account to another, and discards all answers to them. With a {@link
 * SharedSubject}, the publisher chooses a reply subject that the receiver then uses in its own account; here the receiver
 * sees one that leads nowhere.
 *
 * <p>The server of the publisher passes a message on, as a request to a service. That adds the header {@code
 * Nats-Request-Info}, which a stream does not store. During a reload of the configuration, the server drops the messages of
 * a moment.
 *
 * @param subject the subject in the account {@code from}; may end in {@code .>}
 * @param targetSubject the subject in the account {@code to}, with the same wildcards
 */
public record OneWayLink(String from, String subject, String to, String targetSubject) {
    public OneWayLink {
        SharedSubject.requireSubject(subject);
        SharedSubject.requireSubject(targetSubject);
    }

    /** Returns the name of the account without users through which the messages pass, and in which answers end. */
    String relay(List<OneWayLink> all) {
        int earlier = all.stream()
                .filter(link -> link.from.equals(from) && link.to.equals(to))
                .toList()
                .indexOf(this);
        return from + "_TO_" + to + (earlier == 0 ? "" : "_" + (earlier + 1));
    }
}
