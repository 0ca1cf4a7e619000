package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs programs that have the client library on their module path. */
final class ModulePathIT {
    /** One class of each jar that a program needs. */
    private static final List<String> LIBRARIES = List.of(
            "io.unibus.client.UnibusClient",
            "io.unibus.protocol.Endpoint",
            "io.nats.client.Connection",
            "org.bouncycastle.crypto.Signer",
            "com.fasterxml.jackson.core.JsonParser",
            "org.greenbytes.http.sfv.Parser",
            "org.jspecify.annotations.NullMarked");

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @Test
    void programRequiresOnlyTheClient() throws Exception {
        int compiled = compile("""
                Path seed = Path.of(args[1]);
                Identity.create(seed);
                try (UnibusClient bus = UnibusClient.connect(java.net.URI.create(args[0]), seed)) {
                    BusRoom room = bus.createRoom();
                    var heard = new java.util.concurrent.CompletableFuture<RoomMessage>();
                    room.subscribe(heard::complete);
                    room.publish("hello").get();
                    System.out.println(heard.get().text() + " from " + heard.get().sender().isPresent());
                }
                """);
        assertThat(compiled).as("%s", errors).isZero();

        try (TestNode node = TestNode.start(directory.resolve("node"), Map.of())) {
            Path output = directory.resolve("output");
            Process bot = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "--module-path",
                            modulePath() + File.pathSeparator + directory.resolve("classes"),
                            "--module",
                            "bot/bot.Bot",
                            node.http().toString(),
                            directory.resolve("bot.seed").toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(bot.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            } finally {
                bot.destroyForcibly();
            }
            assertThat(Files.readString(output)).contains("hello from true");
        }
    }

    @Test
    void internalPackagesAreHidden() throws Exception {
        assertThat(compile("io.unibus.client.internal.runtime.ClientLog.info(args[0]);"))
                .isNotZero();
        assertThat(errors.toString(java.nio.charset.StandardCharsets.UTF_8)).contains("does not export it");
    }

    private int compile(String main) throws Exception {
        Path descriptor =
                Files.writeString(directory.resolve("module-info.java"), "module bot { requires io.unibus.client; }");
        Path program = Files.writeString(directory.resolve("Bot.java"), """
                package bot;
                import io.unibus.client.*;
                import java.nio.file.Path;
                public class Bot { public static void main(String[] args) throws Exception { %s } }
                """.formatted(main));
        String classes = directory.resolve("classes").toString();
        return ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-cp",
                        classes,
                        "-p",
                        modulePath(),
                        "-d",
                        classes,
                        descriptor.toString(),
                        program.toString());
    }

    private static String modulePath() throws Exception {
        List<String> jars = new ArrayList<>();
        for (String name : LIBRARIES) {
            jars.add(Path.of(Class.forName(name)
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        return String.join(File.pathSeparator, jars);
    }
}
