package io.unibus.client;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Java for the processes that an integration test starts, with the options of its compilers that the parent POM explains. */
public final class ChildJava {
    /** Without Maven, as in an IDE, the processes do without the second compiler. */
    public static final String COMPILER_OPTIONS = System.getProperty(
                    "unibus.compiler.options", "-XX:TieredStopAtLevel=1")
            .replaceAll("\\s+", " ");

    private ChildJava() {}

    /** Returns the command up to the class path, as a list to which the caller adds the main class. */
    public static List<String> command(String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(COMPILER_OPTIONS.split(" ", -1)));
        command.add("-XX:+UseSerialGC");
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return command;
    }
}
