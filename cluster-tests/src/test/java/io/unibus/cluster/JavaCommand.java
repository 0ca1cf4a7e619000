package io.unibus.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the commands for programs that are among the classes of the tests. */
final class JavaCommand {
    private JavaCommand() {}

    /** Returns a list to which the caller may add further arguments. */
    static List<String> of(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
