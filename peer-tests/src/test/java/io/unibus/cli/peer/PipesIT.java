package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs {@code send} as Alice and {@code listen} as Bob against a node. Standard streams are strings with one character a byte. */
@Isolated("replaces the standard streams")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class PipesIT {
    @TempDir
    static Path directory;

    private static TestNode node;
    private static String bob;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void start() {
        node = TestNode.start(directory.resolve("data"), Map.of());
        Identity.create(directory.resolve("alice.seed"));
        bob = Identity.create(directory.resolve("bob.seed")).endpoint().nkey();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void bytesThatAreNoUtf8ArriveUnchanged() {
        room("latin", "--history 1h");
        CommandRun sent = send("latin", "K\u00f6ln\nBonn\n");
        assertThat(sent.exitCode()).isZero();
        assertThat(sent.err()).contains("line 1 is sent unchanged", "save it as UTF-8");

        List<JsonObject> messages = listen("--until-end --json latin")
                .lines()
                .map(line -> JsonObject.parse(line.getBytes(ISO_8859_1)))
                .toList();
        assertThat(messages.get(0).string("data")).contains("S_Zsbg");
        assertThat(messages.get(0).string("text")).contains("K\ufffdln");
        assertThat(messages.get(1).string("data")).isEmpty();
        assertThat(listen("--until-end --raw latin")).isEqualTo("K\u00f6ln\nBonn\n");
        assertThat(listen("--until-end latin")).isEqualTo("Alice: K\\xf6ln\nAlice: Bonn\n");
    }

    @Test
    void byteOrderMarkIsNoPartOfAText() {
        room("marked", "--history 1h");
        String mark = "\u00ef\u00bb\u00bf";

        succeeded(send("marked --json", mark + "{\"text\":\"a\"}\r\n \r\n" + mark + "{\"text\":\"b\"}"));
        succeeded(send("marked", mark + "c\r\n"));
        CommandRun utf16 = send("marked", "\u00ff\u00fe`O}Y\n\0");
        assertThat(utf16.exitCode()).isEqualTo(2);
        assertThat(utf16.err()).contains("line 1 is not sent", "save it as UTF-8");
        succeeded(send("marked --type application/octet-stream", mark + "d"));

        assertThat(listen("--until-end --raw marked")).isEqualTo("a\nb\nc\n" + mark + "d\n");
    }

    @Test
    void jsonCarriesTheLargestFileAndItsTypeToAnotherRoom() throws IOException {
        room("original", "--history 1h");
        room("copy", "--history 1h");
        byte[] bytes = new byte[FrameMessage.MAX_BYTES];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("chart.png"), bytes);
        succeeded(send("original --type image/png --file " + file, ""));
        succeeded(send("original --file -", "two\nlines"));
        succeeded(send("original", "\u0001".repeat(FrameMessage.MAX_BYTES - 1) + "\u00ff"));

        succeeded(send("copy --json", listen("--until-end --json original")));

        assertThat(listen("--from all --count 2 copy").lines())
                .containsExactly("Alice: (921600 bytes of image/png)", "Alice: (9 bytes of application/octet-stream)");
        assertThat(listen("--from all --count 1 --raw --no-newline copy").getBytes(ISO_8859_1))
                .isEqualTo(bytes);
        assertThat(listen("--until-end --raw copy").getBytes(ISO_8859_1))
                .isEqualTo(listen("--until-end --raw original").getBytes(ISO_8859_1));
    }

    @Test
    void refusedLinesAreNamedAndTheOthersAreSent() {
        room("refusals", "--history 1h --unencrypted");
        String tooLong = "x".repeat(FrameMessage.MAX_BYTES + 1);

        CommandRun lines = send("refusals", "before\n" + tooLong + "\nafter\n");
        CommandRun json = send("refusals --json --type text/csv", "{}\n\n{\"text\":\"last\"}\n");
        CommandRun file = send("refusals --file -", tooLong);

        assertThat(List.of(lines, json, file)).extracting(CommandRun::exitCode).containsOnly(2);
        assertThat(lines.err()).contains("line 2 is not sent", "lines not sent: 1 of 3");
        assertThat(json.err()).contains("--type has no effect", "line 1 is not sent", "lines not sent: 1 of 3");
        assertThat(file.err()).contains("standard input is too long");
        assertThat(listen("--until-end --raw refusals")).isEqualTo("before\nafter\nlast\n");
    }

    @Test
    void savedPositionMovesExactlyOverWhatWasPrinted() {
        room("jobs", "--history 1h");
        succeeded(send("jobs", "before the first start\n"));
        assertThat(listen("--from saved --else now --until-end jobs")).isEmpty();
        succeeded(send("jobs", "1\n2\n3\n4\n5\n6\n"));

        assertThat(listen("--from saved --raw --count 2 jobs")).isEqualTo("1\n2\n");
        assertThat(listen("--from saved --raw --count 1 --until-end jobs")).isEqualTo("3\n");
        assertThat(listen("--from saved --raw --until-end jobs")).isEqualTo("4\n5\n6\n");
        assertThat(listen("--from saved --raw --until-end jobs")).isEmpty();
    }

    @Test
    void elseSaysWhereOnlyTheFirstStartBegins() {
        room("invited", "--history 1h");
        succeeded(send("invited", "1\n2\n"));

        assertThat(listen("--from saved --raw --count 1 invited")).isEqualTo("1\n");
        assertThat(listen("--from saved --else now --raw --until-end invited")).isEqualTo("2\n");
    }

    @Test
    void messagesThatExpiredUnreadAreToldOnce() {
        room("small", "--history 1h --history-bytes 1M");
        assertThat(listen("--from saved --until-end small")).isEmpty();
        succeeded(send("small --wait", ("x".repeat(400_000) + "\n").repeat(4)));

        CommandRun late = run("bob", "listen --from saved --until-end small", "");

        assertThat(late.exitCode()).isEqualTo(1);
        assertThat(late.out().lines().count()).isEqualTo(2);
        assertThat(late.err().lines().filter(line -> line.contains("expired unread")))
                .singleElement()
                .asString()
                .contains("2 frames");
        assertThat(listen("--from saved --until-end small")).isEmpty();
    }

    @Test
    void lossEndsASavedReaderThatFollows() {
        room("tiny", "--history 1h --history-bytes 1M");
        assertThat(listen("--from saved --until-end tiny")).isEmpty();
        succeeded(send("tiny --wait", ("x".repeat(400_000) + "\n").repeat(4)));

        CommandRun late = run("bob", "listen --from saved tiny", "");

        assertThat(late.exitCode()).isEqualTo(1);
        assertThat(late.err()).contains("has lost messages");
    }

    @Test
    void timeoutIsAFailureOnlyIfSomethingWasAwaited() {
        room("quiet", "");
        assertThat(listen("--timeout 1 quiet")).isEmpty();

        CommandRun awaited = run("bob", "listen --timeout 1s --count 1 quiet", "");
        assertThat(awaited.exitCode()).isEqualTo(75);
        assertThat(awaited.err()).contains("--timeout has passed after 0 of 1 messages");
    }

    @Test
    void roomWithoutHistoryIsRefusedBeforeAnythingIsPrinted() {
        room("kept", "--history 1h");
        room("live", "");
        succeeded(send("kept", "one\n"));

        CommandRun refused = run("bob", "listen --until-end kept live", "");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("room-without-history");
        assertThat(refused.out()).isEmpty();
    }

    @Test
    void severalRoomsAreHeardUntilTheLastIsLost() throws Exception {
        room("north", "");
        room("south", "");
        Process listener = listener("north south north", Redirect.PIPE);
        BufferedReader out = listener.inputReader(UTF_8);

        succeeded(send("north cold", ""));
        assertThat(out.readLine()).isEqualTo("north Alice: cold");
        succeeded(run("alice", "room remove north " + bob, ""));
        assertThat(listener.errorReader(UTF_8).readLine()).contains("not a member");
        succeeded(send("south warm", ""));
        assertThat(out.readLine()).isEqualTo("south Alice: warm");
        succeeded(run("alice", "room remove south " + bob, ""));

        assertThat(listener.waitFor()).isEqualTo(1);
        assertThat(listener.errorReader(UTF_8).lines())
                .singleElement()
                .asString()
                .contains("not a member");
    }

    @Test
    void listenEndsWithItsReaderInAQuietRoom() throws Exception {
        room("head", "");
        Process listener = listener("head", Redirect.PIPE);
        succeeded(send("head only", ""));
        assertThat(listener.inputReader(UTF_8).readLine()).isEqualTo("Alice: only");

        listener.getInputStream().close();

        assertThat(listener.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(listener.exitValue()).isEqualTo(1);
        assertThat(listener.errorReader(UTF_8).lines()).isEmpty();
    }

    @Test
    void messageThatAFullDiskRefusesIsReportedAndComesAgain() throws Exception {
        room("full", "--history 1h");
        assertThat(listen("--from saved --until-end full")).isEmpty();
        succeeded(send("full one", ""));

        Process listener = listener("--from saved full", Redirect.to(new File("/dev/full")));

        assertThat(listener.waitFor()).isEqualTo(1);
        assertThat(listener.errorReader(UTF_8).readLine()).contains("cannot write to standard output");
        assertThat(listen("--from saved --until-end full")).isEqualTo("Alice: one\n");
    }

    /** Starts a process, and returns it when it listens. */
    private Process listener(String arguments, Redirect output) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.unibus.node.cli.Main"));
        command.addAll(words("bob", "listen " + arguments));
        Process process = new ProcessBuilder(command).redirectOutput(output).start();
        processes.add(process);
        assertThat(process.errorReader(UTF_8).readLine()).startsWith("listening to ");
        return process;
    }

    private static void room(String subject, String options) {
        succeeded(run("alice", "room create --name Alice " + subject + " " + options, ""));
        succeeded(run("alice", "room invite " + subject + " " + bob, ""));
    }

    private static CommandRun send(String arguments, String input) {
        return run("alice", "send " + arguments, input);
    }

    private static String listen(String arguments) {
        return succeeded(run("bob", "listen " + arguments, "")).out();
    }

    private static CommandRun succeeded(CommandRun run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private static CommandRun run(String person, String command, String input) {
        InputStream in = System.in;
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setIn(new ByteArrayInputStream(input.getBytes(ISO_8859_1)));
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            CommandRun run = CommandRun.of(words(person, command));
            return new CommandRun(run.exitCode(), printed.toString(ISO_8859_1), run.err());
        } finally {
            System.setIn(in);
            System.setOut(out);
        }
    }

    private static List<String> words(String person, String command) {
        return List.of(
                (command + " --url " + node.http() + " --identity " + directory.resolve(person + ".seed")).split(" +"));
    }
}
