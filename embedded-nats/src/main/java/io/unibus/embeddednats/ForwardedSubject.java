package io.unibus.embeddednats;

/** A subject of one account whose messages subscribers of another account receive under a second subject. */
record ForwardedSubject(String from, String subject, String to, String targetSubject) {
    ForwardedSubject {
        SharedSubject.requireSubject(subject);
        SharedSubject.requireSubject(targetSubject);
    }
}
