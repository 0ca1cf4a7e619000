package io.unibus.cli.terminal;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.OperatingSystem;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The console of Windows, which shows bytes in a code page. Java 17 can neither ask nor change it directly. */
public final class WindowsConsole {
    private static final List<String> STREAMS = List.of("stdin", "stdout", "stderr");
    private static final String UTF_8_PAGE = "65001";
    private static final int CHANGE_SECONDS = 10;

    private WindowsConsole() {}

    /** Lets a console at standard output use UTF-8 until this process ends. Does nothing on other systems. */
    public static void useUtf8() {
        if (!OperatingSystem.isUnix()) {
            codePage(System.getProperties(), "stdout")
                    .filter(page -> !page.equals(UTF_8_PAGE))
                    .ifPresent(page -> {
                        Runtime.getRuntime().addShutdownHook(new Thread(() -> change(page), "console-restore"));
                        change(UTF_8_PAGE);
                    });
        }
    }

    /** Returns whether Java has found a console at a standard stream. */
    static boolean isAt(int descriptor) {
        return codePage(System.getProperties(), STREAMS.get(descriptor)).isPresent();
    }

    /** Returns the number of a console's code page. Java names that like {@code cp850}, and gives other streams the native encoding. */
    static Optional<String> codePage(Properties system, String stream) {
        return Optional.ofNullable(system.getProperty("sun." + stream + ".encoding"))
                .map(name -> name.equals("UTF-8") ? "cp" + UTF_8_PAGE : name)
                .or(() -> Optional.ofNullable(system.getProperty(stream + ".encoding")))
                .filter(name -> name.matches("(cp|ms)[1-9]\\d*"))
                .map(name -> name.substring(2));
    }

    private static void change(String page) {
        Path programs = OperatingSystem.windowsDirectory().resolve("System32");
        try {
            ChildPrograms.builder(programs.resolve("cmd.exe").toString(), "/d", "/c", "chcp " + page + " >NUL")
                    .directory(programs.toFile())
                    .redirectOutput(Redirect.INHERIT) // or it would get a console of its own
                    .start()
                    .onExit()
                    .get(CHANGE_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            System.err.println("unibus: cannot set the console's code page, so it may show wrong letters: run `chcp "
                    + page + "`");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
