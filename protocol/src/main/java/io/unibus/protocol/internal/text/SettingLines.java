package io.unibus.protocol.internal.text;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Parses lines of {@code key=value}. The syntax is that of {@link Properties}, with its escapes, separators and
 * continued lines; {@link SettingEntry#value} also knows quotes, and comments after a value.
 */
public final class SettingLines {
    private SettingLines() {}

    /**
     * Returns the settings by their keys, in the order of the file.
     *
     * @param text text from {@link SavedText}
     * @throws UnclearTextException when a key has two different values, or a line cannot be read
     */
    public static Map<String, SettingEntry> parse(String text) throws UnclearTextException {
        Map<String, SettingEntry> settings = new LinkedHashMap<>();
        ListIterator<String> lines = List.of(text.split("\n", -1)).listIterator();
        while (lines.hasNext()) {
            String line = withoutIndent(lines.next());
            if (line.isEmpty() || line.equals("\\") || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            SettingEntry setting = continued(line, lines);
            requireSame(settings.put(setting.key(), setting), setting);
        }
        return settings;
    }

    private static SettingEntry continued(String first, ListIterator<String> lines) throws UnclearTextException {
        int number = lines.nextIndex();
        StringBuilder whole = new StringBuilder();
        String part = first;
        while (isContinued(part)) {
            whole.append(part, 0, part.length() - 1);
            part = lines.hasNext() ? withoutIndent(lines.next()) : "";
        }
        return SettingEntry.parse(number, whole + part, whole.length());
    }

    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private static String withoutIndent(String line) {
        int from = 0;
        while (from < line.length() && SavedText.isSpace(line.charAt(from))) {
            from++;
        }
        return line.substring(from);
    }

    private static void requireSame(@Nullable SettingEntry earlier, SettingEntry later) throws UnclearTextException {
        if (earlier != null
                && !earlier.literal().equals(later.literal())
                && !earlier.value().equals(later.value())) {
            throw new UnclearTextException(
                    later.line(),
                    later.key() + " is set twice, and has another value in line " + earlier.line()
                            + ": remove one of the two lines");
        }
    }
}
