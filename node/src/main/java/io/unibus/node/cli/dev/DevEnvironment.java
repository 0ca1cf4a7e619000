package io.unibus.node.cli.dev;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The variables that lead the worker and other terminals to the node of {@code unibus dev}, and to no other.
 *
 * @param home the installation or source tree whose launcher has started this process
 * @param inherited the variables of this process
 */
record DevEnvironment(Path profile, Optional<Path> home, Map<String, String> inherited) {
    /** These would count for more than the profile, or mix another bus into it. */
    private static final List<String> RIVALS =
            List.of("UNIBUS_GATEWAY", "UNIBUS_IDENTITY", "UNIBUS_URL", "UNIBUS_CA", "UNIBUS_STATE", "UNIBUS_DATA_DIR");

    static DevEnvironment ofProcess(Path profile) {
        return new DevEnvironment(
                profile, Optional.ofNullable(System.getProperty("unibus.home")).map(Path::of), System.getenv());
    }

    void applyTo(Map<String, String> variables) {
        RIVALS.forEach(variables::remove);
        variables.put("UNIBUS_PROFILE", profile.toString());
        searchPaths()
                .forEach((name, path) -> variables.put(name, path + (isSet(name) ? ":" + inherited.get(name) : "")));
    }

    /** Returns a line that does the same as {@link #applyTo} in a shell. */
    String shellLine() {
        List<String> rivals = RIVALS.stream().filter(inherited::containsKey).toList();
        StringBuilder line = new StringBuilder(rivals.isEmpty() ? "" : "unset " + String.join(" ", rivals) + "; ");
        line.append("export UNIBUS_PROFILE=").append(quote(profile));
        searchPaths()
                .forEach((name, path) ->
                        line.append(" " + name + "=" + quote(path) + (isSet(name) ? ":\"$" + name + "\"" : "")));
        return line.toString();
    }

    /** Returns a command in which the program {@code unibus} is this one, which need not be on the PATH. */
    List<String> resolve(List<String> command) {
        List<String> words = new ArrayList<>(command);
        home.filter(root -> command.get(0).equals("unibus"))
                .ifPresent(root -> words.set(0, root.resolve("bin/unibus").toString()));
        return words;
    }

    /** Returns what a worker needs on its search paths: the command, and in a source tree the Python library. */
    private Map<String, Path> searchPaths() {
        Map<String, Path> paths = new TreeMap<>();
        home.ifPresent(root -> {
            Path library = root.resolve("sdk/python/src");
            if (Files.isDirectory(library)) {
                paths.put("PYTHONPATH", library);
            }
            paths.put("PATH", root.resolve("bin")); // another terminal lacks what npx or a venv has added
        });
        return paths;
    }

    private boolean isSet(String variable) {
        return !inherited.getOrDefault(variable, "").isEmpty();
    }

    private static String quote(Path path) {
        String text = path.toString();
        return text.matches("[\\w/.@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
