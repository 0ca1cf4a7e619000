package io.unibus.cluster;

import io.unibus.client.ChildJava;
import java.util.List;

/** Builds the commands for programs that are among the classes of the tests. */
public final class JavaCommand {
    private JavaCommand() {}

    /** Returns a list to which the caller may add further arguments. */
    public static List<String> of(Class<?> main, String... arguments) {
        List<String> command = ChildJava.command();
        command.add(main.getName());
        command.addAll(List.of(arguments));
        return command;
    }
}
