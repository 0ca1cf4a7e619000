package io.unibus.client.internal.queue.question;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds a choice that a person has typed as it looks. The sender then signs the choice itself, so workers need not know this. */
final class TypedChoice {
    private TypedChoice() {}

    /** Returns the choice that looks like a text; empty unless there is exactly one. */
    static Optional<String> among(List<String> choices, String text) {
        String typed = lookOf(text);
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
