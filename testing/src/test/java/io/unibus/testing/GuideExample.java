package io.unibus.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** A Java block of a guide, compiled as the body of a method. Its worker and its caller share one client. */
interface GuideExample {
    /** The imports, variables and methods that the guides take for granted. */
    String SOURCE = """
            package io.unibus.testing;

            import io.unibus.client.*;
            import io.unibus.client.call.*;
            import io.unibus.client.file.*;
            import io.unibus.client.invitation.*;
            import io.unibus.client.job.*;
            import io.unibus.client.join.*;
            import io.unibus.client.reading.*;
            import io.unibus.protocol.frame.MessageType;
            import java.io.InputStream;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.stream.*;

            final class Example implements GuideExample {
                java.io.PrintStream out;
                JobQueue jobs;
                Profile profile;
                JobHandler report;

                void book(RoomMessage message) { out.println("booked " + message.text()); }
                boolean bankIsBusy() { return false; }
                String askModel(String prompt) { return prompt; }

                public void run(UnibusClient bus, BusRoom room, java.io.PrintStream out) throws Exception {
                    this.out = out;
                    jobs = bus.room("team.jobs").jobs();
                    BLOCK
                }
            }
            """;

    void run(UnibusClient bus, BusRoom room, PrintStream output) throws Exception;

    /** Compiles the first block of a page that contains the text. Its paths are within the directory. */
    static GuideExample compile(String page, String text, Path directory)
            throws IOException, ReflectiveOperationException {
        String block = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/guides", page)))
                .results()
                .map(match -> match.group(1))
                .filter(code -> code.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no example with " + text));
        String body = block.replace("System.out", "out")
                .replace("bus.run();", "")
                .replace("Path.of(", "Path.of(\"" + directory + "\", ");
        String name = "Example" + Integer.toHexString(block.hashCode());
        String code = SOURCE.replace("class Example", "class " + name).replace("BLOCK", body);
        Path source = Files.writeString(directory.resolve(name + ".java"), code);

        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());
        assertThat(status).as("%s", errors.toString(UTF_8)).isZero();
        return MethodHandles.lookup()
                .defineClass(Files.readAllBytes(directory.resolve(name + ".class")))
                .asSubclass(GuideExample.class)
                .getDeclaredConstructor()
                .newInstance();
    }
}
