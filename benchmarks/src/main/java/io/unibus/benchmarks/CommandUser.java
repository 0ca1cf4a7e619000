package io.unibus.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A user who runs whole commands, each in a new JVM.
 *
 * @param tree the source tree whose launcher it calls
 */
record CommandUser(BenchmarkRun run, Path tree, Path profile) {
    static final String ROOM = "team";
    static final String QUEUE = "jobs";
    static final int FILE_MEBIBYTES = 256;

    private static final int RUNS = 3;

    /** Returns the admin as the owner of a room with history and of a queue. */
    static CommandUser of(BenchmarkRun run, Path tree, BusAdmin admin) throws IOException, InterruptedException {
        CommandUser user = new CommandUser(run, tree, admin.profile().file());
        var unused = user.secondsOf("room", "create", ROOM, "--history", "24h")
                + user.secondsOf("room", "create", QUEUE, "--queue");
        return user;
    }

    ProcessBuilder command(String... words) {
        ProcessBuilder builder = LineProcess.command(
                        run, profile, tree.resolve("bin/unibus").toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.command().addAll(List.of(words));
        builder.environment().put("UNIBUS_TRANSPORT", "websocket");
        if (!tree.equals(run.root())) {
            builder.environment().remove("UNIBUS_JAR");
        }
        return builder;
    }

    private double secondsOf(String... words) throws IOException, InterruptedException {
        return ChildProcess.secondsOf(command(words));
    }

    /** Returns the least time of some runs of a short command. */
    double millisOf(String... words) throws IOException, InterruptedException {
        double least = Double.MAX_VALUE;
        for (int i = 0; i < RUNS; i++) {
            least = Math.min(least, secondsOf(words));
        }
        return 1e3 * least;
    }

    double secondsToPut(Path file) throws IOException, InterruptedException {
        return secondsOf("file", "put", ROOM, file.toString());
    }

    /** Gets a file that was put, and then deletes it. */
    double secondsToGet(Path file) throws IOException, InterruptedException {
        String name = String.valueOf(file.getFileName());
        double seconds = secondsOf("file", "get", ROOM, name, "-o", "-");
        secondsOf("file", "delete", ROOM, name);
        return seconds;
    }
}
