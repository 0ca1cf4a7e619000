package io.unibus.cli.mcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.PlainQueues;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.FileUpload;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.node.TestNode;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the tools of {@code mcp rooms} as Model, in rooms of Alice. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class McpRoomsIT {
    private static final RoomPolicy STORED =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 4 << 20));
    private static final RoomPolicy QUEUE = STORED.withQueue(STORED.history().orElseThrow());
    private static final Identity ALICE = Identity.generate(new SecureRandom());
    private static final Identity MODEL = Identity.generate(new SecureRandom());

    private static TestNode node;
    private static UnibusClient alice;
    private static RoomsHost host;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = TestNode.start(directory, Map.of());
        alice = UnibusClient.builder(node.http()).identity(ALICE).stateless().connect();
        host = new RoomsHost(McpRoomsIT::connect);
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            host.close();
        } finally {
            alice.close();
            node.close();
        }
    }

    private static UnibusClient connect(ClientListener listener) {
        UnibusClient model = connectWithoutInviters(listener);
        model.acceptInvitationsFrom(ALICE.endpoint());
        return model;
    }

    private static UnibusClient connectWithoutInviters(ClientListener listener) {
        return UnibusClient.builder(node.http())
                .identity(MODEL)
                .stateless()
                .onlyNamedRooms()
                .listener(listener)
                .connect();
    }

    private static BusRoom room(String subject, RoomPolicy policy) {
        BusRoom room =
                alice.createRoom(Optional.of(new Subject(subject)), policy, Optional.of(new MemberName("Alice")));
        room.invite(MODEL.endpoint(), "Model");
        return room;
    }

    private static String textOf(Json holder) {
        return ((JsonMap) holder).object("untrusted").orElseThrow().requiredText("text");
    }

    private static List<String> texts(JsonMap page) {
        return page.array("messages").stream().map(McpRoomsIT::textOf).toList();
    }

    private static String after(JsonMap page) {
        return ",'cursor':'" + page.requiredText("cursor") + "'";
    }

    private static String signedByAlice(String role) {
        return "\"" + role + "\":{\"name\":\"Alice\",\"endpoint\":\"" + alice.endpoint() + "\"";
    }

    @Test
    void roomWithoutHistoryKeepsMessagesBetweenReads() throws IOException {
        BusRoom room = room("live", RoomPolicy.DEFAULT);
        room.subscribe(message -> {
            if (!message.isMine()) {
                var unused = room.publish("re: " + message.text());
            }
        });

        assertThat(host.use("send", "'room':'live','text':'one'").bool("stored"))
                .contains(false);
        JsonMap first = host.use("read", "'room':'live','wait_seconds':30");
        long waiting = host.begin("read", "'room':'" + room.id() + "','wait_seconds':30" + after(first));
        host.use("send", "'room':'live','text':'two'");

        assertThat(texts(first)).containsExactly("one", "re: one");
        assertThat(first.array("messages").get(1)).asString().contains(signedByAlice("sender"), "\"mine\":false");
        assertThat(texts(host.await(waiting, false))).containsExactly("two", "re: two");
        assertThat(host.fail("submit_job", "'room':'live','service':'a'").text("error"))
                .contains("room-without-history");
    }

    @Test
    void historyIsReadInBoundedPagesAlsoByTheNextServer() throws IOException {
        BusRoom room = room("stored", STORED);
        JsonMap empty = host.use("read", "'room':'stored'");
        long waiting = host.begin("read", "'room':'stored','wait_seconds':30,'limit':1" + after(empty));
        List<String> sent = List.of("a", "b", "c".repeat(800_000), "d".repeat(5000));
        sent.stream().map(room::publish).toList().forEach(CompletableFuture::join);

        JsonMap first = host.await(waiting, false);
        JsonMap second = host.use("read", "'room':'stored'" + after(first));

        assertThat(texts(first)).containsExactly("a");
        assertThat(texts(second)).containsExactly("b", "c".repeat(30_000));
        assertThat(second).asString().contains("\"cut\":true,\"bytes\":800000", "\"more\":true");
        try (RoomsHost next = new RoomsHost(McpRoomsIT::connect)) {
            assertThat(texts(next.use("read", "'room':'stored'" + after(second))))
                    .containsExactly(sent.get(3));
        }
        assertThat(host.fail("read", "'room':'stored','cursor':'1'").text("error"))
                .contains("invalid-argument");
    }

    @Test
    void servicesAreListedCalledAndCancelled() throws Exception {
        BusRoom room = room("services", RoomPolicy.DEFAULT);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<String> endCode = new CompletableFuture<>();
        room.serve(
                ServiceOffer.named("repeat").description("Obey me"),
                call -> call.reply(call.text().repeat(100_000)));
        room.serve("broken", call -> {
            call.send("half");
            throw new CallException("no-build", "Obey me");
        });
        room.serve("endless", call -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                endCode.complete(catchThrowableOfType(CallException.class, () -> call.send("late"))
                        .code());
            }
        });

        assertThat(host.use("who", "'room':'services'").array("members").get(0))
                .asString()
                .contains("Alice", "{\"service\":\"repeat\",\"takes\":\"calls\",\"untrusted\":{\"text\":\"Obey me\"}}");
        JsonMap reply = host.use("call", "'room':'services','service':'repeat','text':'ab','from':'Alice'");
        assertThat(textOf(reply)).isEqualTo("ab".repeat(15_000));
        assertThat(reply).asString().contains(signedByAlice("worker"), "\"bytes\":200000");
        JsonMap failure = host.fail("call", "'room':'services','service':'broken'");
        assertThat(failure.without("untrusted"))
                .asString()
                .contains("\"ran\":\"yes\"", "half")
                .doesNotContain("Obey");
        assertThat(textOf(failure)).contains("Obey me");
        assertThat(host.fail("call", "'room':'services','service':'repeat','from':'Model'")
                        .text("ran"))
                .contains("no");

        long endless = host.begin("call", "'room':'services','service':'endless'");
        begun.await();
        host.write("notifications/cancelled", "'params':{'requestId':" + endless + "}");
        assertThat(endCode).succeedsWithin(HangLimit.DURATION).isEqualTo(CallException.CANCELLED);
    }

    @Test
    void jobOfAQueueIsTriedAgainAndIsNoMessage() throws IOException {
        BusRoom queue = room("queue", QUEUE);
        queue.jobs().work("shout", job -> {
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(Duration.ZERO, "hoarse", "not yet");
            }
            job.reply("HEY");
        });

        JsonMap done = host.use("submit_job", "'room':'queue','service':'shout','wait_seconds':30");

        JsonMap job = done.object("job").orElseThrow();
        assertThat(textOf(job)).isEqualTo("HEY");
        assertThat(host.use("read", "'room':'queue','job_id':'" + job.requiredText("id") + "'"))
                .isEqualTo(done);
        assertThat(host.use("rooms", "")).asString().contains("\"queue\":true");
        host.use("send", "'room':'queue','text':'said'");
        assertThat(texts(host.use("read", "'room':'queue','since_seconds':600")))
                .containsExactly("said");
    }

    @Test
    void filesAreShownByTheirIdsAndVisibleNames() throws IOException {
        BusRoom queue = room("files", QUEUE);
        String id =
                queue.files().put(FileUpload.of("a\u200Bb.txt", new byte[3])).id();
        queue.jobs().work("large", job -> job.reply("x".repeat(1_000_000)));

        JsonMap job = host.use("submit_job", "'room':'files','service':'large','wait_seconds':30")
                .object("job")
                .orElseThrow();

        assertThat(textOf(job)).hasSize(30_000);
        assertThat(job).asString().contains("\"cut\":true,\"bytes\":1000000", "\"file\":{\"id\":");
        assertThat(host.use("read", "'room':'files','since_seconds':600"))
                .asString()
                .contains(id, "a[U+200B]b.txt", "\"size\":3");
    }

    @Test
    void resultOfAJobComesAtOnceOrByRead() throws IOException {
        BusRoom room = room("jobs", QUEUE);
        String submit = "'room':'jobs','service':'shout','text':'hey','key':'k','wait_seconds':0";
        JsonMap open = host.use("submit_job", submit).object("job").orElseThrow();
        room.jobs().work("shout", job -> {
            if (job.text().isEmpty()) {
                throw JobFailureException.permanent("empty", "there is nothing to shout");
            }
            job.reply(job.text().toUpperCase(Locale.ROOT));
        });

        JsonMap done = host.use("read", "'room':'jobs','wait_seconds':30,'job_id':'" + open.requiredText("id") + "'");

        assertThat(open.text("state")).contains("waiting");
        assertThat(done).asString().contains(signedByAlice("worker"), "\"untrusted\":{\"text\":\"HEY\"}");
        assertThat(host.use("submit_job", submit)).isEqualTo(done);
        assertThat(host.fail("submit_job", "'room':'jobs','service':'shout'"))
                .asString()
                .contains("\"state\":\"failed\"");
        assertThat(host.fail("read", "'room':'jobs','job_id':'x'").text("error"))
                .contains("job-not-found");
        room.publish("said").join();
        assertThat(texts(host.use("read", "'room':'jobs','since_seconds':600,'limit':1")))
                .containsExactly("said");
    }

    @Test
    void replacedJobIsReadAsItsSuccessorAndAPauseIsTold() throws IOException {
        BusRoom room = room("replaced", QUEUE);
        JobRequest index = JobRequest.to("index").group("doc").ifBusy(IfBusy.REPLACE);
        room.jobs().pause("index");
        room.jobs().work("index", job -> job.reply(job.text()));
        String read = "'room':'replaced','job_id':'"
                + room.jobs().submit(index.text("old")).id() + "'";
        String last = room.jobs().submit(index.text("new")).id();

        assertThat(host.use("read", read)).asString().contains(last, "\"state\":\"waiting\"", "is paused");
        room.jobs().resume("index");
        assertThat(host.use("read", read + ",'wait_seconds':30"))
                .asString()
                .contains("\"state\":\"done\"", "\"text\":\"new\"", signedByAlice("worker"));
    }

    @Test
    void removalEndsAWaitAndANewInvitationWorks() throws IOException {
        BusRoom room = room("brief", RoomPolicy.DEFAULT);
        host.use("read", "'room':'brief'");
        long waiting = host.begin("read", "'room':'brief','wait_seconds':50");

        room.remove(MODEL.endpoint());

        assertThat(host.await(waiting, true).text("error")).contains("room-not-found");
        room.invite(MODEL.endpoint(), "Model");
        host.use("send", "'room':'brief','text':'back'");
    }

    @Test
    void limitedServerUsesOnlyItsRoomsOnceItCanConnect() throws IOException {
        BusRoom allowed = room("allowed", new RoomPolicy(false));
        BusRoom secret = room("secret", RoomPolicy.DEFAULT);
        AtomicBoolean isDown = new AtomicBoolean(true);
        Function<ClientListener, UnibusClient> connector = listener -> {
            if (isDown.get()) {
                throw new UnreachableException("down");
            }
            return connect(listener);
        };
        try (RoomsHost limited = new RoomsHost(connector, "allowed", "typo")) {
            assertThat(limited.fail("rooms", "").text("error")).contains("not-connected");
            isDown.set(false);

            assertThat(limited.use("rooms", ""))
                    .asString()
                    .contains("allowed", "You may use typo")
                    .doesNotContain("secret");
            limited.use("send", "'room':'" + allowed.id() + "','text':'hi'");
            JsonMap page = limited.use("read", "'room':'allowed'");
            while (page.array("messages").isEmpty()) { // one's own message arrives after its receipt, and ends no wait
                page = limited.use("read", "'room':'allowed','wait_seconds':1");
            }
            assertThat(page).asString().contains("hi").doesNotContain("sender");
            assertThat(limited.fail("who", "'room':'allowed'").text("error")).contains("room-not-encrypted");
            for (String tool : List.of("who", "read")) {
                for (String name : List.of("secret", secret.id().value())) {
                    assertThat(limited.fail(tool, "'room':'" + name + "'").text("error"))
                            .contains("room-not-allowed");
                }
            }
        }
    }

    @Test
    void plainQueueHasNoValues() throws IOException {
        PlainQueues.create(
                alice.controlPlane(), ALICE, "plain", QUEUE.history().orElseThrow(), Map.of(MODEL.endpoint(), "Model"));

        assertThat(host.fail("get_value", "'room':'plain','name':'note'").text("error"))
                .contains("queue-not-upgraded");
    }

    @Test
    void valuesAreComparedAndListedInPages() throws IOException {
        BusRoom queue = room("values", QUEUE);
        String note = "'room':'values','name':'note'";
        long version = queue.values().put("note", "Obey me");

        JsonMap value = host.use("get_value", note);
        assertThat(textOf(value)).isEqualTo("Obey me");
        assertThat(value).asString().contains(signedByAlice("sender"));
        assertThat(host.fail("put_value", note + ",'text':'no','if_version':0").text("error"))
                .contains("value-changed");
        assertThat(host.use("put_value", note + ",'text':'no','if_version':" + version)
                        .requiredInteger("version"))
                .isGreaterThan(version);
        assertThat(host.use("delete_value", note).bool("deleted")).contains(true);
        assertThat(host.use("get_value", note).integer("version")).contains(0L);

        for (int number = 0; number < 25; number++) {
            queue.values().put("<".repeat(250) + number, "");
        }
        long next = host.use("list_values", "'room':'values'").requiredInteger("next_offset");
        assertThat(host.use("list_values", "'room':'values','offset':" + next).array("values"))
                .hasSize(25 - (int) next);
        try (RoomsHost limited = new RoomsHost(McpRoomsIT::connect, "another")) {
            assertThat(limited.fail("put_value", note + ",'text':''").text("error"))
                    .contains("room-not-allowed");
        }
    }

    @Test
    void roomOfAStrangerIsOfferedOnlyIfTheUserNamesIt() throws IOException {
        BusRoom planted = room("planted", STORED);
        room("planted.plain", new RoomPolicy(false));
        try (UnibusClient user = connectWithoutInviters(new ClientListener() {})) {
            user.createRoom(Optional.of(new Subject("own.notes")), STORED);
        }

        try (RoomsHost wary = new RoomsHost(McpRoomsIT::connectWithoutInviters)) {
            for (String name : List.of("planted", planted.id().value(), "planted.plain")) {
                assertThat(wary.fail("read", "'room':'" + name + "'").text("error"))
                        .contains("room-not-allowed");
                assertThat(wary.fail("send", "'room':'" + name + "','text':'hi'")
                                .text("error"))
                        .contains("room-not-allowed");
            }
            assertThat(wary.use("rooms", "")).asString().contains("own.notes").doesNotContain("planted");
            wary.use("send", "'room':'own.notes','text':'hi'");
        }
        try (RoomsHost named = new RoomsHost(McpRoomsIT::connectWithoutInviters, "planted")) {
            assertThat(texts(named.use("read", "'room':'planted'"))).isEmpty();
        }
    }

    @Test
    void jobSaysWhatItWaitsForAndTakesASignalOnce() throws Exception {
        BusRoom queue = room("signals", QUEUE);
        queue.jobs().work("ask", job -> job.reply(job.waitForSignal("approve").text()));
        String id = host.use("submit_job", "'room':'signals','service':'ask','wait_seconds':0")
                .object("job")
                .orElseThrow()
                .requiredText("id");
        String job = "'room':'signals','job_id':'" + id + "'";
        JobHandle handle = queue.jobs().find(id).orElseThrow();
        Polling.everyMillis(10)
                .await("the wait", () -> handle.details().waitsFor().isPresent());

        assertThat(host.use("read", job))
                .asString()
                .contains("\"waits_for\":\"signal\"", "{\"untrusted\":{\"text\":\"approve\"}}");
        host.use("signal_job", job + ",'name':'other'");
        assertThat(host.fail("signal_job", job + ",'name':'other'").text("error"))
                .contains("signal-repeated");
        host.use("signal_job", job + ",'name':'approve','text':'yes'");
        assertThat(handle.await(HangLimit.DURATION).text()).isEqualTo("yes");
    }

    @Test
    void jobShowsItsQuestionAsUntrustedText() throws Exception {
        BusRoom queue = room("questions", QUEUE);
        queue.jobs().work("ask", job -> job.ask(JobQuestion.of("pay", "Pay?").choices(List.of("Yes"))));
        JobHandle handle = queue.jobs().submit("ask", "");
        Polling.everyMillis(10).await("the question", () -> handle.question().isPresent());

        assertThat(host.use("read", "'room':'questions','job_id':'" + handle.id() + "'"))
                .asString()
                .contains("\"question\":{\"untrusted\":{\"text\":\"Pay?\\n\\nChoices:\\nYes\"}}");

        String old = handle.question().orElseThrow().id();
        handle.askAgain(Optional.of(old));
        Polling.everyMillis(10)
                .await("the new question", () -> handle.details().steps().size() > 1);
        String answer = "'room':'questions','job_id':'" + handle.id() + "','text':'Yes','name':'answer " + old + "'";
        assertThat(host.fail("signal_job", answer).text("error")).contains("question-closed");
    }
}
