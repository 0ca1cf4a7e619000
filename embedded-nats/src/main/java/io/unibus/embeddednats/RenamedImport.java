package io.unibus.embeddednats;

/** A subject of one account whose messages subscribers of another account receive under a second subject. */
record RenamedImport(String from, String subject, String to, String targetSubject) {
    RenamedImport {
        SharedSubject.requireSubject(subject);
        SharedSubject.requireSubject(targetSubject);
    }
}
