package io.unibus.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short commands of the host, such as mount(8) and ip(8). */
public final class Command {
    private Command() {}

    /** Runs a command to its end, and returns what it complained of; an empty text when it was successful. */
    public static String problemOf(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return process.waitFor() == 0 ? "" : said + " (exit code " + process.exitValue() + ")";
        } catch (IOException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Runs a command to its end, and fails when the command does. */
    public static void run(List<String> command) {
        String problem = problemOf(command);
        if (!problem.isEmpty()) {
            throw new AssertionError(String.join(" ", command) + ": " + problem);
        }
    }
}
