package io.unibus.client.internal.queue.question;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds a choice that a person has typed as it looks. The sender then signs the choice itself, so workers need not know this. */
final class TypedChoice {
    /** The form in which commands and tools show an invisible character. */
    private static final Pattern SHOWN = Pattern.compile("\\[U\\+((?:10|[0-9A-F])?[0-9A-F]{4})]");

    private TypedChoice() {}

    /** Returns the choice that looks like a text; empty unless there is exactly one. */
    static Optional<String> among(List<String> choices, String text) {
        String exact = SHOWN.matcher(text)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
        if (choices.contains(exact)) {
            return Optional.of(exact);
        }
        String typed = lookOf(exact);
        List<String> alike =
                choices.stream().filter(choice -> lookOf(choice).equals(typed)).toList();
        return alike.size() == 1 && !typed.isEmpty() ? Optional.of(alike.get(0)) : Optional.empty();
    }

    private static String lookOf(String text) {
        return Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFC)
                .replaceAll("[\\p{Cf}\\p{InVariationSelectors}]", "")
                .replaceAll("[\\s\\p{Z}]+", " ")
                .replaceAll("[‘’‚ʼ]", "'")
                .replaceAll("[“”„]", "\"")
                .replaceAll("[\\p{Pd}−]", "-")
                .replace("…", "...")
                .strip();
    }
}
