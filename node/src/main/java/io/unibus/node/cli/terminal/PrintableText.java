package io.unibus.node.cli.terminal;

/** Escapes text from other peers, so that it stays on one line and cannot control the terminal. */
public final class PrintableText {
    private PrintableText() {}

    /** Returns the text with each control character, line break and direction mark written as an escape. */
    public static String of(String text) {
        StringBuilder printable = new StringBuilder(text.length());
        text.codePoints().forEach(character -> {
            switch (character) {
                case '\n' -> printable.append("\\n");
                case '\r' -> printable.append("\\r");
                case '\t' -> printable.append('\t');
                default -> {
                    if (isPrintable(character)) {
                        printable.appendCodePoint(character);
                    } else {
                        printable.append(String.format("\\u%04x", character));
                    }
                }
            }
        });
        return printable.toString();
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
