package io.unibus.embeddednats;

import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.Optional;

/** Runs a server in a JVM that tests kill. Arguments: bin directory, data directory, with or without "setpriv". */
final class OrphanMain {
    private OrphanMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        Path data = Path.of(arguments[1]);
        LauncherPrograms launchers = LauncherPrograms.found();
        NatsServer server = Scenario.builder(
                        NatsBinary.bundled().installInto(Path.of(arguments[0])),
                        Scenario.config(data).build(),
                        data)
                .launchers(
                        arguments[2].equals("setpriv")
                                ? launchers
                                : new LauncherPrograms(launchers.shell(), Optional.empty(), launchers.setsid()))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(server::stop, "stop"));
        say("starting");
        server.start(HangLimit.DURATION);
        say("ready");
        Thread.sleep(600_000);
    }

    private static void say(String word) {
        System.out.println(word);
        System.out.flush();
    }
}
