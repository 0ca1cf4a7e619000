package io.unibus.cluster.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.cluster.Await;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/**
 * Runs one list of scenarios between the libraries for Java, Python and TypeScript, in every pairing: a caller in one
 * language creates an encrypted room, and a worker in the other is its guest.
 */
final class LanguagePairsIT {
    @RegisterExtension
    static final Scenario scenario = new Scenario();

    private static final String PATIENT = Integer.toString(HangLimit.MILLIS);
    private static final String EMPTY = content("text/plain", new byte[0]);
    private static final String BINARY = randomBytes(300);

    /** Content that a careless library changes on its way through JSON and lines. */
    private static final List<String> AWKWARD = List.of(
            text("\ufeffGrüße \ud83d\ude80\r\n\0\u2028\"\\"),
            EMPTY,
            BINARY,
            content("text/plain", new byte[] {'a', (byte) 0xf6, (byte) 0xed, (byte) 0xa0, (byte) 0x80}),
            content("application/json", "{ \"n\": 1.0 }".getBytes(StandardCharsets.UTF_8)),
            content("image/png", "valid text".getBytes(StandardCharsets.UTF_8)));

    private static final Map<Language, Driver> callers = new EnumMap<>(Language.class);
    private static final Map<Language, Driver> workers = new EnumMap<>(Language.class);
    private static final Map<Language, String> missing = new EnumMap<>(Language.class);
    private static final Map<List<Language>, Pair> pairs = new HashMap<>();

    /** Runs a scenario in all nine pairings. */
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest(name = "{0} with {1}")
    @MethodSource("pairings")
    @interface InEveryPairing {}

    private record Pair(Driver caller, String callerId, Driver worker, String workerId, String room) {
        static Pair of(Language caller, Language worker) {
            Stream.of(caller, worker).map(missing::get).filter(Objects::nonNull).forEach(Assumptions::abort);
            return pairs.computeIfAbsent(
                    List.of(caller, worker),
                    first -> inNewRoom(
                            Objects.requireNonNull(callers.get(caller)), Objects.requireNonNull(workers.get(worker))));
        }

        static Pair inNewRoom(Driver caller, Driver worker) {
            String workerId = worker.ask("whoami");
            return new Pair(caller, caller.ask("whoami"), worker, workerId, caller.ask("create", workerId));
        }

        Pair inNewQueue() {
            return new Pair(caller, callerId, worker, workerId, caller.ask("create-queue", workerId));
        }

        /** Publishes as the caller, and returns the line by which a reader reports the message. */
        String publish(String content) {
            return caller.ask("publish", room, content) + " " + callerId + " " + content;
        }

        /** Offers a service until the end of the scenario, and returns when the caller knows of it. */
        Driver.Task serve(String service) {
            Driver.Task serving = worker.open("serve", room, service);
            Await.until(
                    "the caller to see " + service,
                    NodeProcess.START_LIMIT,
                    () -> caller.run("present", room).stream().anyMatch(line -> offers(line, service)));
            return serving;
        }

        boolean offers(String instance, String service) {
            return instance.contains(workerId) && instance.contains(service);
        }
    }

    static Stream<Arguments> pairings() {
        return Stream.of(Language.values())
                .flatMap(caller -> Stream.of(Language.values()).map(worker -> Arguments.of(caller, worker)));
    }

    @BeforeAll
    static void startDrivers() throws IOException, InterruptedException {
        NodeProcess node = scenario.aNode().start();
        for (Language language : Language.values()) {
            try {
                List<String> program = language.installDriver(scenario);
                callers.put(language, start(program, language + "-caller", node));
                workers.put(language, start(program, language + "-worker", node));
            } catch (TestAbortedException e) {
                missing.put(language, String.valueOf(e.getMessage()));
            }
        }
    }

    private static Driver start(List<String> program, String name, NodeProcess node) throws IOException {
        Path profile = scenario.directory(name);
        Profile.create(
                profile,
                Identity.generate(new SecureRandom()),
                List.of(node.awaitReady().http()),
                List.of());
        ProcessBuilder builder = new SdkTools(scenario).builder(program);
        builder.command().add(profile.toString());
        return Driver.start(builder, scenario.logs().resolve(name + ".log"));
    }

    @AfterEach
    void stopCommands() {
        drivers().forEach(Driver::stopAll);
    }

    @AfterAll
    static void endDrivers() throws InterruptedException {
        drivers().forEach(Driver::endInput);
        for (Driver driver : drivers()) {
            driver.awaitEnd();
        }
    }

    private static List<Driver> drivers() {
        return Stream.concat(callers.values().stream(), workers.values().stream())
                .toList();
    }

    @InEveryPairing
    void messagesArriveByteForByteAtThePositionsOfTheirReceipts(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task reader = pair.worker.open("subscribe", pair.room, "now");

        List<String> sent = AWKWARD.stream().map(pair::publish).toList();

        sent.forEach(message -> assertThat(reader.next()).isEqualTo(message));
    }

    @InEveryPairing
    void historyIsReadFromItsBeginningOrAfterAPosition(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        String one = pair.publish(text("one"));
        String two = pair.publish(text("two"));

        assertThat(pair.worker.run("history", pair.room, "beginning")).endsWith(one, two);
        assertThat(pair.worker.run("history", pair.room, positionOf(one))).containsExactly(two);
        Driver.Task reader = pair.worker.open("subscribe", pair.room, positionOf(one));
        String three = pair.publish(text("three"));
        assertThat(List.of(reader.next(), reader.next())).containsExactly(two, three);
    }

    @InEveryPairing
    void aSavedPositionKeepsWhatCameWhileNobodyRead(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task reader = pair.worker.open("subscribe", pair.room, "saved");
        String one = pair.publish(text("one"));
        String two = pair.publish(text("two"));
        assertThat(List.of(reader.next(), reader.next())).containsExactly(one, two);
        reader.stop();

        String missed = pair.publish(text("missed"));

        // The last message may not have been confirmed when its reader stopped.
        assertThat(pair.worker.open("subscribe", pair.room, "saved").first(line -> !line.equals(two)))
                .isEqualTo(missed);
    }

    @InEveryPairing
    void aRequestCarriesItsBytesHeadersAndBothIdentities(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task echo = pair.serve("echo");

        for (String body : List.of(BINARY, randomBytes(0), randomBytes(1_100_000))) {
            String reply = pair.caller.ask("request", pair.room, "echo", body, PATIENT);

            assertThat(reply.equals(pair.workerId + " " + body))
                    .as("the reply %.200s", reply)
                    .isTrue();
            assertThat(echo.next()).isEqualTo(pair.callerId + " t-1");
        }
    }

    @InEveryPairing
    void aStreamedReplyLongerThanTheWindowArrivesInOrder(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        pair.serve("count");

        assertThat(pair.caller.run("stream", pair.room, "count", text("300"), PATIENT))
                .isEqualTo(IntStream.range(0, 300)
                        .mapToObj(i -> text(Integer.toString(i)))
                        .toList());
    }

    @InEveryPairing
    void aTwoWayCallAnswersEachPartBeforeTheNext(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        pair.serve("mirror");

        List<String> answers = pair.caller.run("chat", pair.room, "mirror", String.join(" ", AWKWARD));

        assertThat(answers)
                .isEqualTo(
                        Stream.concat(AWKWARD.stream(), Stream.of(text("bye"))).toList());
    }

    @InEveryPairing
    void errorsOfHandlersKeepTheirCodes(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        pair.serve("refuse");
        pair.serve("crash");

        for (String command : List.of("request", "stream")) {
            assertThat(pair.caller.ask(command, pair.room, "refuse", EMPTY, PATIENT))
                    .isEqualTo("error not-found yes");
            assertThat(pair.caller.ask(command, pair.room, "crash", EMPTY, PATIENT))
                    .isEqualTo("error failed yes");
        }
    }

    /** Needs no worker, and so no pairings. */
    @ParameterizedTest
    @EnumSource
    void aCallThatNobodyServesHasNotRun(Language caller) {
        Pair pair = Pair.of(caller, Language.JAVA);

        assertThat(pair.caller.ask("request", pair.room, "nothing", EMPTY, PATIENT))
                .isEqualTo("error no-worker no");
    }

    @InEveryPairing
    void aPartArrivesWhileItsHandlerRunsAndACancelInterruptsThat(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task handler = pair.serve("hang");
        Driver.Task call = pair.caller.begin("stream", pair.room, "hang", EMPTY, "3600000");
        assertThat(call.next()).isEqualTo(text("began"));

        call.stop();

        assertThat(handler.next()).isEqualTo("interrupted");
    }

    @InEveryPairing
    void aDeadlineEndsACallOnBothSides(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task handler = pair.serve("hang");

        List<String> lines = pair.caller.run("stream", pair.room, "hang", EMPTY, "150");

        assertThat(lines).last().asString().startsWith("error deadline ");
        if (lines.contains(text("began"))) { // on a busy machine the time may be over before that
            assertThat(lines).containsExactly(text("began"), "error deadline unknown");
            assertThat(handler.next()).isEqualTo("interrupted");
        }
    }

    @InEveryPairing
    void presenceShowsAServiceWhileItIsOffered(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker);
        Driver.Task events = pair.caller.open("presence", pair.room);

        Driver.Task serving = pair.serve("mirror");
        assertThat(events.first(line -> pair.offers(line, "mirror")))
                .matches("(came|changed) " + pair.workerId + " \\[mirror]");

        serving.stop();
        assertThat(events.first(line -> line.contains(pair.workerId) && !pair.offers(line, "mirror")))
                .isEqualTo("changed " + pair.workerId + " []");
    }

    @InEveryPairing
    void aJobWaitsForItsWorkerAndHasOneOutcome(Language caller, Language worker) {
        Pair pair = Pair.of(caller, worker).inNewQueue();
        Driver.Task job = pair.caller.begin("submit", pair.room, "echo", BINARY, "key-1");
        String id = job.next();
        assertThat(pair.caller.run("jobs", pair.room)).containsExactly(id + " waiting");

        Driver.Task echo = pair.worker.open("work", pair.room, "echo");
        pair.worker.open("work", pair.room, "refuse");

        String result = pair.workerId + " " + BINARY;
        assertThat(echo.next()).isEqualTo(id + " 1 " + pair.callerId + " " + BINARY);
        assertThat(job.rest()).containsExactly(result);
        assertThat(pair.caller.run("submit", pair.room, "echo", BINARY, "key-1"))
                .containsExactly(id, result);
        List<String> refused = pair.caller.run("submit", pair.room, "refuse", EMPTY, "key-2");
        assertThat(refused).hasSize(2).endsWith("error not-found yes");
        assertThat(pair.caller.run("jobs", pair.room)).containsExactly(refused.get(0) + " failed");
    }

    private static String positionOf(String message) {
        return message.substring(0, message.indexOf(' '));
    }

    private static String text(String text) {
        return content("text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    private static String randomBytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return JavaDriver.show(MessageType.BYTES, bytes);
    }

    private static String content(String type, byte[] bytes) {
        return JavaDriver.show(new MessageType(type), bytes);
    }
}
