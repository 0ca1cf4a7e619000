package io.unibus.node.cli.dev;

import io.unibus.cli.program.Installation;
import io.unibus.cli.terminal.ShellWords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The variables that lead the worker and other terminals to the node of {@code unibus dev}, and to no other.
 *
 * @param inherited the variables of this process
 */
record DevEnvironment(Path profile, Optional<Installation> installation, Map<String, String> inherited) {
    /** These would count for more than the profile, or mix another bus into it. */
    private static final List<String> RIVALS =
            List.of("UNIBUS_GATEWAY", "UNIBUS_IDENTITY", "UNIBUS_URL", "UNIBUS_CA", "UNIBUS_STATE", "UNIBUS_DATA_DIR");

    static DevEnvironment ofProcess(Path profile) {
        return new DevEnvironment(profile, Installation.ofProcess(), System.getenv());
    }

    void applyTo(Map<String, String> variables) {
        RIVALS.forEach(variables::remove);
        variables.put("UNIBUS_PROFILE", profile.toString());
        variables.put("UNIBUS_DEV", "1");
        searchPaths()
                .forEach((name, path) -> variables.put(name, path + (isSet(name) ? ":" + inherited.get(name) : "")));
    }

    /** Returns a line that does the same as {@link #applyTo} in a shell. */
    String shellLine() {
        List<String> rivals = RIVALS.stream().filter(inherited::containsKey).toList();
        StringBuilder line = new StringBuilder(rivals.isEmpty() ? "" : "unset " + String.join(" ", rivals) + "; ");
        line.append("export UNIBUS_PROFILE=").append(quote(profile)).append(" UNIBUS_DEV=1");
        searchPaths()
                .forEach((name, path) ->
                        line.append(" " + name + "=" + quote(path) + (isSet(name) ? ":\"$" + name + "\"" : "")));
        return line.toString();
    }

    /** Returns a command in which the program {@code unibus} is this one, which need not be on the PATH. */
    List<String> resolve(List<String> command) {
        List<String> words = new ArrayList<>(command);
        installation
                .filter(own -> command.get(0).equals("unibus"))
                .ifPresent(own -> words.set(0, own.launcher().toString()));
        return words;
    }

    /** Returns what a worker needs on its search paths: the command, and in a source tree the Python library. */
    private Map<String, Path> searchPaths() {
        Map<String, Path> paths = new TreeMap<>();
        installation.ifPresent(own -> {
            own.pythonSources().ifPresent(library -> paths.put("PYTHONPATH", library));
            paths.put("PATH", own.home().resolve("bin")); // another terminal lacks what npx or a venv has added
        });
        return paths;
    }

    private boolean isSet(String variable) {
        return !inherited.getOrDefault(variable, "").isEmpty();
    }

    private static String quote(Path path) {
        return ShellWords.quote(path.toString());
    }
}
