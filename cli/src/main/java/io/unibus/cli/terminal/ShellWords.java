package io.unibus.cli.terminal;

/** Writes the words of commands that a person will paste into a shell. */
public final class ShellWords {
    private ShellWords() {}

    /** Returns a text as one word, in quotes if it needs them. */
    public static String quote(String text) {
        return text.matches("[\\w/.@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
