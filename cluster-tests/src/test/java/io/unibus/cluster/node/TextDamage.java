package io.unibus.cluster.node;

import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Damages text in which each character stands for one byte. Used by one thread. */
final class TextDamage {
    /** Separators, ends of lines and strings, and bytes that are no UTF-8. */
    private static final String SIGNS = "\r\n\0\t :;,=/?%&#\"\\{}[]()<>*.-+0\u007f\u0080\u00c0\u00ed\u00ff";

    private static final Pattern JSON_TOKEN = Pattern.compile("\"[^\"]*\"|-?[0-9]+|true|false|null|[{}\\[\\]:,]");

    private static final Pattern JSON_VALUE = Pattern.compile("(?<=[:\\[])(\"[^\"]*\"|-?[0-9]+|true|false)");

    /** Values that are valid in some field, followed by values that must not make any reader fail. */
    private static final List<String> JSON_VALUES = List.of(
            "\"member\"",
            "\"owner\"",
            "\"admin\"",
            "\"team.news\"",
            "\"1h\"",
            "\"AAAA\"",
            "1",
            "2",
            "1048576",
            "false",
            "null",
            "true",
            "{}",
            "[]",
            "[null]",
            "\"\"",
            "\" \"",
            "-1",
            "0",
            "1.5",
            "-0.0",
            "1e999",
            "1E-9999999999",
            "9223372036854775807",
            "9223372036854775808",
            "9".repeat(2_000),
            "NaN",
            "'a'",
            "\"a.b.>\"",
            "\"$SYS.REQ\"",
            "\"../../etc\"",
            "\"\\u0000\"",
            "\"\\ud800\"",
            "\"\\u202e\\n\\r\"",
            "\"\u00c0\u0080\"",
            "\"\u00ed\u00a0\u0080\"",
            "\"\u00ff\u00fe\"",
            "\"\u00f0\u009f\u0098\u0080\"",
            "\"" + "a".repeat(5_000) + "\"",
            "[".repeat(1_000),
            "[".repeat(5) + "]".repeat(5),
            "{\"a\":".repeat(1_000) + "1" + "}".repeat(1_000),
            "[" + "0,".repeat(30_000) + "0]");

    private final Random random;

    TextDamage(Random random) {
        this.random = random;
    }

    /** Returns the text with one to three places changed, left out, repeated or made longer. */
    String of(String text) {
        String damaged = text;
        for (int times = 1 + random.nextInt(3); times > 0 && !damaged.isEmpty(); times--) {
            int at = random.nextInt(damaged.length());
            int end = Math.min(damaged.length(), at + 1 + random.nextInt(40));
            String before = damaged.substring(0, at);
            damaged = switch (random.nextInt(6)) {
                case 0 -> before + (char) (damaged.charAt(at) ^ (1 << random.nextInt(8))) + damaged.substring(at + 1);
                case 1 -> before + sign() + damaged.substring(at + 1);
                case 2 -> before + sign() + damaged.substring(at);
                case 3 -> before + damaged.substring(end);
                case 4 -> damaged.substring(0, end) + damaged.substring(at);
                default -> before;
            };
        }
        return damaged;
    }

    private char sign() {
        return random.nextInt(4) == 0 ? (char) random.nextInt(256) : SIGNS.charAt(random.nextInt(SIGNS.length()));
    }

    /** Returns JSON with one token replaced, left out or repeated, or with damaged bytes. */
    String ofJson(String json) {
        boolean wellFormed = random.nextInt(3) > 0;
        List<MatchResult> tokens =
                (wellFormed ? JSON_VALUE : JSON_TOKEN).matcher(json).results().toList();
        if (tokens.isEmpty() || random.nextInt(6) == 0) {
            return of(json);
        }
        MatchResult token = tokens.get(random.nextInt(tokens.size()));
        String other = switch (wellFormed ? 3 : random.nextInt(6)) {
            case 0 -> "";
            case 1 -> token.group() + "," + token.group();
            case 2 -> tokens.get(random.nextInt(tokens.size())).group();
            default -> any(JSON_VALUES);
        };
        return json.substring(0, token.start()) + other + json.substring(token.end());
    }

    <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
