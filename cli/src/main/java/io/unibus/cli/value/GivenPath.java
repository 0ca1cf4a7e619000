package io.unibus.cli.value;

import io.unibus.client.internal.host.TypedPath;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.SettingEntry;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.File;
import java.util.Map;
import java.util.Optional;

/**
 * The path that an option names. Quotes, a comment and {@code ~} are read as they are meant, unless something exists
 * under the literal name: 0.0 and 0.1 took them literally, and a node must find its store again.
 *
 * @param warning present if the literal name is used although another may be meant
 */
public record GivenPath(String text, Optional<String> warning) {
    private interface Meaning {
        String get() throws UnclearTextException;
    }

    /**
     * Reads an argument or an environment variable. Nodes and the commands that look for them both use this. A name
     * that only looks as if a shell should have expanded it is taken literally, since scripts may mean it so.
     */
    public static GivenPath ofArgument(String text, Map<String, String> environment) {
        String bare = SavedText.unquote(text);
        try {
            return choose(text, () -> bare.startsWith("/") ? bare : TypedPath.expand(bare, environment));
        } catch (IllegalArgumentException e) {
            return new GivenPath(text, Optional.of("taken literally; if that is not meant: " + e.getMessage()));
        }
    }

    /**
     * Reads a value of the configuration file.
     *
     * @throws IllegalArgumentException when the meaning is not certain
     */
    public static GivenPath ofSetting(SettingEntry setting, Map<String, String> environment) {
        String literal = setting.literal();
        GivenPath path = choose(literal, () -> TypedPath.expand(setting.value(), environment));
        String parent = Optional.ofNullable(new File(literal).getParent()).orElse("");
        if (parent.contains("#") && !path.text().contains("#") && new File(parent).isDirectory()) {
            throw new IllegalArgumentException("the # may begin a comment, or belong to the directory " + parent
                    + ": put the path in quotes, and a comment on a line of its own");
        }
        return path;
    }

    private static GivenPath choose(String literal, Meaning meaning) {
        File existing = new File(literal); // unlike Path, takes any text
        try {
            String meant = meaning.get();
            if (meant.equals(literal) || !existing.exists() || (isEmpty(existing) && new File(meant).exists())) {
                return new GivenPath(meant, Optional.empty());
            }
            return kept(literal, "if " + meant + " is meant, stop the node and move it there");
        } catch (UnclearTextException e) {
            if (existing.exists()) {
                return kept(literal, "to end this warning, stop the node, and give it a plain name");
            }
            throw new IllegalArgumentException(e.reason(), e);
        }
    }

    private static boolean isEmpty(File directory) {
        String[] entries = directory.list();
        return entries != null && entries.length == 0;
    }

    private static GivenPath kept(String literal, String advice) {
        return new GivenPath(
                literal,
                Optional.of(
                        "taken literally, because <" + new File(literal).getAbsolutePath() + "> exists; " + advice));
    }
}
