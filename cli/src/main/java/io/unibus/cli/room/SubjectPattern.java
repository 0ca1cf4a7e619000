package io.unibus.cli.room;

import io.unibus.protocol.Subject;

/** A subject in which each {@code *} stands for any text, dots included. */
record SubjectPattern(String text) {
    static final String ALL = "*";

    boolean matches(Subject subject) {
        String[] parts = text.split("\\*", -1);
        String value = subject.value();
        if (parts.length == 1 || !value.startsWith(parts[0])) {
            return value.equals(text);
        }
        int from = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = value.indexOf(parts[i], from);
            if (found < 0) {
                return false;
            }
            from = found + parts[i].length();
        }
        return value.substring(from).endsWith(parts[parts.length - 1]);
    }
}
