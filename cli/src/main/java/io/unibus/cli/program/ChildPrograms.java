package io.unibus.cli.program;

import io.unibus.client.Profile;
import java.util.List;

/** Prepares the programs that commands and nodes start. None of them inherits the profile in the environment. */
public final class ChildPrograms {
    private ChildPrograms() {}

    public static ProcessBuilder builder(String... command) {
        return builder(List.of(command));
    }

    public static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove(Profile.SECRET_VARIABLE);
        return builder;
    }
}
