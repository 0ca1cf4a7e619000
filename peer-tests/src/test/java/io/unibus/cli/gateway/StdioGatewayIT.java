package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ChildJava;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.RoomNames;
import io.unibus.gateway.stdio.StdioServer;
import io.unibus.gateway.view.Content;
import io.unibus.node.TestNode;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Speaks JSON-RPC with Alice's gateway, which runs in this process unless its end matters. Bob uses the library. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class StdioGatewayIT {
    private static final int WINDOW = 256;

    private static Path directory;
    private static TestNode node;
    private static UnibusClient bob;
    private static Endpoint aliceEndpoint;
    private static Thread server;
    private static PipeProgram alice;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        node = TestNode.start(directory.resolve("data"), Map.of());
        bob = UnibusClient.builder(node.http())
                .identity(Identity.create(directory.resolve("bob.seed")))
                .stateless()
                .connect();
        Path seed = directory.resolve("alice.seed");
        aliceEndpoint = Identity.create(seed).endpoint();
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        Gateway gateway = Gateway.start(
                "test",
                listener -> UnibusClient.builder(node.http())
                        .identity(seed)
                        .listener(listener)
                        .connect());
        server = new Thread(new StdioServer(
                gateway, Channels.newInputStream(in.source()), Channels.newOutputStream(out.sink()))::run);
        server.start();
        alice = new PipeProgram(Channels.newOutputStream(in.sink()), Channels.newInputStream(out.source()));
    }

    @AfterAll
    static void stop() throws Exception {
        alice.close();
        server.join();
        bob.close();
        node.close();
    }

    private static BusRoom roomWithBob(String subject, boolean hasHistory) throws Exception {
        return createWithBob(subject, "'history':" + hasHistory);
    }

    private static BusRoom queueWithBob(String subject) throws Exception {
        return createWithBob(subject, "'queue':true");
    }

    private static BusRoom createWithBob(String subject, String kind) throws Exception {
        alice.ask("rooms.create", "'subject':'" + subject + "','name':'Alice'," + kind);
        alice.ask(
                "members.invite",
                "'room':'" + subject + "','name':'Bob','endpoint':'"
                        + bob.endpoint().nkey() + "'");
        return bob.room(subject);
    }

    private static void publishNumbers(BusRoom room, int from, int to, int padding) {
        List<CompletableFuture<Receipt>> receipts = IntStream.range(from, to)
                .mapToObj(number -> room.publish(number + " ".repeat(padding)))
                .toList();
        receipts.forEach(CompletableFuture::join);
    }

    private static List<JsonMap> objects(JsonMap parent, String name) {
        return parent.array(name).stream().map(JsonMap.class::cast).toList();
    }

    @Test
    void thousandsOfWaitingCallsKeepTheirOrderAndHoldUpNothing() throws Exception {
        roomWithBob("burst", false);
        String target = "'room':'burst','service':'slow','wait':true,'timeout_ms':0,'text':";
        int threads = Thread.activeCount();
        List<Json> calls = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            calls.add(alice.begin(i % 2 == 0 ? "request" : "call", target + "'" + i + "'"));
        }
        alice.notification(calls.get(4_999), "open");
        assertThat(Thread.activeCount()).isLessThan(threads + 100);

        Json service = alice.open("serve", "'room':'burst','service':'slow','concurrency':1");
        for (int i = 0; i < 50; i++) {
            Json incoming = alice.item(service).get("stream").orElseThrow();
            assertThat(alice.text(incoming)).isEqualTo(String.valueOf(i));
            alice.ask("send", "'stream':" + incoming + ",'text':'done'");
            alice.tell("finish", incoming, "");
        }
        assertThat(alice.result(calls.get(0)).text("text")).contains("done");
        alice.notification(calls.get(1), "open");
        assertThat(alice.text(calls.get(1))).isEqualTo("done");
        alice.tell("cancel", service, "");
        for (Json call : calls) {
            alice.tell("cancel", call, "");
        }
        Json late = alice.open("call", "'room':'burst','service':'none','wait':true,'timeout_ms':50");
        assertThat(alice.errorCode(late)).isEqualTo("no-worker");
    }

    @Test
    void cancelledCallKeepsItsSlotUntilItsHandlerHasEnded() throws Exception {
        roomWithBob("slot", false);
        String target = "'room':'slot','service':'infer'";
        Json service = alice.open("serve", target + ",'concurrency':1,'confirms_end':true");
        Json first = alice.begin("request", target);
        Json handler = alice.item(service).get("stream").orElseThrow();
        alice.notification(handler, "end");
        alice.tell("cancel", first, "");
        alice.notification(handler, "cancelled");

        assertThat(alice.errorCode(alice.begin("request", target))).isEqualTo("busy");

        Json next = alice.begin("request", target + ",'wait':true");
        alice.tell("finish", handler, "'text':'late'");
        alice.tell("finish", alice.item(service).get("stream").orElseThrow(), "'text':'next'");
        assertThat(alice.result(next).text("text")).contains("next");
        assertThat(alice.of(handler)).isEmpty();
    }

    @Test
    void messagesKeepTheirOrderAndTheirBytes() throws Exception {
        BusRoom room = roomWithBob("order", true);
        Json stream = alice.open("subscribe", "'room':'order'");
        for (int i = 0; i < 50; i++) {
            alice.begin("publish", "'room':'order','text':'ä" + i + "'");
        }
        assertThat(alice.ask("publish", "'room':'order','data':'+/8='").bool("stored"))
                .contains(true);
        room.publish(MessageType.TEXT, new byte[] {(byte) 0xC3}).join();

        for (int i = 0; i < 50; i++) {
            assertThat(alice.text(stream)).isEqualTo("ä" + i);
        }
        assertThat(alice.item(stream).text("data")).contains("-_8");
        assertThat(alice.item(stream).fields())
                .containsEntry("data", Json.of("ww"))
                .containsEntry("sender_name", Json.of("Bob"))
                .doesNotContainKey("text");
        alice.tell("cancel", stream, "");
        assertThat(alice.errorCode(stream)).isEqualTo("cancelled");
    }

    @Test
    void savedPositionMovesOnlyByAck() throws Exception {
        publishNumbers(roomWithBob("saved", true), 0, 5, 0);
        String params = "'room':'saved','saved':'bot'";
        Json first = alice.open("subscribe", params);
        for (int i = 0; i < 5; i++) {
            alice.item(first);
        }
        assertThat(alice.errorCode(alice.begin("subscribe", params))).isEqualTo("state-in-use");

        alice.tell("ack", first, "'seq':2");
        alice.tell("cancel", first, "");

        assertThat(alice.text(alice.open("subscribe", params))).isEqualTo("2");
    }

    @Test
    void slowSubscriptionWithHistoryLosesNothingAndDelaysNoOther() throws Exception {
        BusRoom room = roomWithBob("slow", true);
        Json slow = alice.open("subscribe", "'room':'slow','saved':'slow'");
        Json quick = alice.open("subscribe", "'room':'slow'");
        int count = 10_000;
        publishNumbers(room, 0, count, 0);

        takeNumbers(quick, 0, count);
        alice.ask("hello", "");
        assertThat(alice.of(slow)).hasSize(WINDOW);
        takeNumbers(slow, 0, count);
        publishNumbers(room, count, count + 1, 0);
        takeNumbers(slow, count, count + 1);
    }

    private static void takeNumbers(Json stream, int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            assertThat(alice.text(stream)).isEqualTo(String.valueOf(i));
            if (i % 100 == 99) {
                alice.tell("ack", stream, "'seq':" + (i + 1));
            }
        }
    }

    @Test
    void slowSubscriptionWithoutHistoryEndsAsTooSlowAfterWhatItKept() throws Exception {
        BusRoom room = roomWithBob("live", false);
        Json slow = alice.open("subscribe", "'room':'live'");
        Json quick = alice.open("subscribe", "'room':'live'");
        for (int i = 0; i < 23; i++) {
            publishNumbers(room, i, i + 1, 900_000);
            alice.item(quick);
            alice.tell("ack", quick, "'seq':" + (i + 1));
        }

        for (int i = 0; i < 21; i++) {
            assertThat(alice.text(slow).strip()).isEqualTo(String.valueOf(i));
            alice.tell("ack", slow, "'seq':" + (i + 1));
        }
        assertThat(alice.errorCode(slow)).isEqualTo("too-slow");
    }

    @Test
    void messageAfterExpiredOnesIsMarked() throws Exception {
        alice.ask("rooms.create", "'subject':'brief','history':{'max_bytes':2097152}");
        Json current = alice.open("subscribe", "'room':'brief'");
        for (int i = 1; i <= 12; i++) {
            alice.ask("publish", "'room':'brief','text':'" + "x".repeat(400_000) + "'");
            alice.item(current);
            alice.tell("ack", current, "'seq':" + i);
        }

        Json late = alice.open("subscribe", "'room':'brief','after':1");

        assertThat(alice.item(late).bool("after_loss")).contains(true);
        assertThat(alice.item(late).bool("after_loss")).isEmpty();
        alice.ask("publish", "'room':'brief','text':'next'");
        assertThat(alice.item(current).bool("after_loss")).isEmpty();
    }

    @Test
    void lossEndsASavedSubscriptionOnce() throws Exception {
        String params = loseMessages("gap");

        assertThat(alice.errorCode(alice.open("subscribe", params))).isEqualTo("messages-lost");
        assertThat(alice.text(alice.open("subscribe", params))).startsWith("x");
    }

    @Test
    void itemOfALossComesUntilItIsConfirmed() throws Exception {
        String params = loseMessages("told") + ",'loss_items':true";
        for (int confirmed = 0; confirmed <= 1; confirmed++) {
            Json stream = alice.open("subscribe", params);
            assertThat(alice.item(stream).requiredText("loss")).contains("expired unread");
            alice.tell("ack", stream, "'seq':" + confirmed);
            alice.tell("cancel", stream, "");
        }

        assertThat(alice.text(alice.open("subscribe", params))).startsWith("x");
    }

    /** Returns the params of a saved reader whose next messages have expired. */
    private static String loseMessages(String room) throws Exception {
        alice.ask("rooms.create", "'subject':'" + room + "','history':{'max_bytes':2097152}");
        String params = "'room':'" + room + "','saved':'bot'";
        alice.tell("cancel", alice.open("subscribe", params), "");
        for (int i = 0; i < 8; i++) {
            alice.ask("publish", "'room':'" + room + "','text':'" + "x".repeat(400_000) + "'");
        }
        return params;
    }

    @Test
    void lossBeforeRecordsOfJobsMarksTheNextMessage() throws Exception {
        alice.ask("rooms.create", "'subject':'busy','history':{'max_bytes':2097152}");
        for (int i = 0; i < 8; i++) {
            alice.ask("publish", "'room':'busy','type':'unibus/job','text':'" + "x".repeat(400_000) + "'");
        }
        alice.ask("publish", "'room':'busy','text':'said'");

        assertThat(alice.item(alice.open("subscribe", "'room':'busy','after':1"))
                        .fields())
                .containsEntry("text", Json.of("said"))
                .containsEntry("after_loss", Json.of(true));
    }

    @Test
    void pagesLeadBackToTheBeginning() throws Exception {
        BusRoom room = roomWithBob("pages", true);
        assertThat(alice.ask("page", "'room':'pages'")).hasToString("{\"messages\":[],\"more\":false}");
        publishNumbers(room, 0, 10, 0);
        IntStream.range(10, 20).forEach(number -> publishNumbers(room, number, number + 1, 0));

        List<JsonMap> all = new ArrayList<>();
        for (boolean hasMore = true; hasMore; ) {
            String before = all.isEmpty()
                    ? "null"
                    : all.get(0).get("cursor").orElseThrow().toString();
            JsonMap page = alice.ask("page", "'room':'pages','limit':4,'before':" + before);
            assertThat(page.array("messages")).hasSize(4);
            all.addAll(0, objects(page, "messages"));
            hasMore = page.bool("more").orElseThrow();
        }

        assertThat(all.stream().map(message -> Integer.valueOf(message.requiredText("text"))))
                .containsExactlyElementsOf(IntStream.range(0, 20).boxed().toList());
        Json rest = alice.open(
                "history",
                "'room':'pages','limit':1,'after':" + all.get(4).get("cursor").orElseThrow());
        assertThat(alice.text(rest)).isEqualTo("5");
        alice.result(rest);
    }

    @Test
    void programServesCalls() throws Exception {
        BusRoom room = roomWithBob("served", false);
        Json service = alice.open("serve", "'room':'served','service':'ask'");
        assertThat(alice.errorCode(alice.begin("serve", "'room':'served','service':'ask'")))
                .isEqualTo("conflict");

        OutgoingCall open = room.call("ask");
        open.send("question");
        Json first = alice.item(service).get("stream").orElseThrow();
        assertThat(alice.text(first)).isEqualTo("question");
        alice.tell("send", first, "'text':'one '");
        alice.tell("finish", first, "'text':'two'");
        assertThat(open.text()).isEqualTo("one two");

        OutgoingCall refused = room.stream("ask", "");
        alice.tell("finish", alice.item(service).get("stream").orElseThrow(), "'error':{'code':'no-idea'}");
        assertThat(catchThrowableOfType(CallException.class, refused::text).code())
                .isEqualTo("no-idea");

        OutgoingCall abandoned = room.stream("ask", "x");
        Json third = alice.item(service).get("stream").orElseThrow();
        alice.item(third);
        alice.notification(third, "end");
        abandoned.cancel();
        assertThat(alice.notification(third, "cancelled").toString()).contains("\"code\":\"cancelled\"");
    }

    @Test
    void programCallsAndHoldsBackTheWorker() throws Exception {
        BusRoom room = roomWithBob("called", false);
        room.serve("echo", call -> call.forEach(part -> call.send(part.text())));
        AtomicInteger sent = new AtomicInteger();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        room.serve("flood", call -> {
            try {
                while (!call.isCancelled()) {
                    call.send(MessageType.BYTES, new byte[1 << 16]);
                    sent.incrementAndGet();
                }
            } finally {
                stopped.complete(true);
            }
        });
        Json flood = alice.open("call", "'room':'called','service':'flood'");
        for (int i = 0; i < 16; i++) {
            alice.item(flood);
        }

        assertThat(alice.ask("request", "'room':'called','service':'echo','text':'hi'")
                        .text("text"))
                .contains("hi");
        Json twoWay = alice.begin("call", "'room':'called','service':'echo','two_way':true");
        alice.tell("send", twoWay, "'text':'a'");
        alice.tell("finish", twoWay, "'text':'b'");
        alice.notification(twoWay, "open");
        assertThat(alice.text(twoWay) + alice.text(twoWay)).isEqualTo("ab");
        assertThat(alice.result(twoWay).object("worker").orElseThrow().text("name"))
                .contains("Bob");
        assertThat(alice.error(alice.begin("request", "'room':'called','service':'none'")))
                .hasToString("{\"code\":\"no-worker\",\"ran\":\"no\"}");
        assertThat(alice.item(alice.open("presence", "'room':'called'")).text("kind"))
                .contains("came");
        assertThat(alice.ask("present", "'room':'called'").toString()).contains("\"flood\"");

        assertThat(alice.of(flood)).isEmpty();
        assertThat(sent).hasValueLessThan(40);
        alice.tell("cancel", flood, "");
        assertThat(stopped).succeedsWithin(HangLimit.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void jobIsSubmittedWorkedOnAndAwaited() throws Exception {
        queueWithBob("jobs");
        String job = "'room':'jobs','id':"
                + alice.ask("jobs.submit", "'room':'jobs','service':'sum','text':'1+1'")
                        .get("id")
                        .orElseThrow();
        assertThat(alice.errorCode(alice.begin("jobs.wait", job + ",'timeout_ms':1")))
                .isEqualTo("deadline");

        JsonMap incoming = alice.item(alice.open("work", "'room':'jobs','service':'sum'"));
        alice.tell("finish", incoming.get("stream").orElseThrow(), "'text':'" + incoming.requiredText("text") + "=2'");

        assertThat(alice.ask("jobs.wait", job).text("text")).contains("1+1=2");
        assertThat(objects(alice.ask("jobs.list", "'room':'jobs','phases':['done']"), "jobs"))
                .containsExactly(alice.ask("jobs.get", job));
        assertThat(alice.errorCode(alice.begin("jobs.get", "'room':'jobs','id':'x'")))
                .isEqualTo("job-not-found");
    }

    @Test
    void cancelledJobEndsAlthoughItsProgramNeverSaysSo() throws Exception {
        alice.ask("rooms.create", "'subject':'silent','queue':true");
        alice.ask("jobs.submit", "'room':'silent','service':'sum'");
        JsonMap incoming = alice.item(alice.open("work", "'room':'silent','service':'sum'"));
        String job = "'room':'silent','id':'" + incoming.requiredText("id") + "'";

        alice.ask("jobs.cancel", job);

        alice.notification(incoming.get("stream").orElseThrow(), "cancelled");
        assertThat(alice.errorCode(alice.begin("jobs.wait", job))).isEqualTo("cancelled");
        assertThat(alice.ask("page", "'room':'silent'").array("messages")).isEmpty();
    }

    @Test
    void recordsOfJobsAreNoMessages() throws Exception {
        BusRoom room = queueWithBob("mixed");
        for (String text : List.of("a", "b", "c")) {
            alice.ask("jobs.submit", "'room':'mixed','service':'sum'");
            room.publish(text).join();
        }
        String params = "'room':'mixed','saved':'bot','from':'beginning'";

        Json first = alice.open("subscribe", params);
        assertThat(alice.text(first) + alice.text(first) + alice.text(first)).isEqualTo("abc");
        alice.tell("ack", first, "'seq':2");
        alice.tell("cancel", first, "");

        assertThat(alice.text(alice.open("subscribe", params))).isEqualTo("c");
        Json history = alice.open("history", "'room':'mixed','limit':2");
        assertThat(alice.text(history) + alice.text(history)).isEqualTo("ab");
        JsonMap page = alice.ask("page", "'room':'mixed','limit':3");
        assertThat(objects(page, "messages"))
                .map(message -> message.requiredText("text"))
                .containsExactly("a", "b", "c");
        assertThat(page.bool("more")).contains(false);
    }

    @Test
    void membersAndStringsAreManaged() throws Exception {
        BusRoom room = roomWithBob("managed", false);
        JsonMap members = alice.ask("members.list", "'room':'managed'");
        assertThat(objects(members, "members").stream().map(member -> member.requiredText("name")))
                .containsExactlyInAnyOrder("Alice", "Bob");
        assertThat(members.text("fingerprint"))
                .contains(room.verify().orElseThrow().fingerprint().toString());

        JsonMap string = alice.ask("strings.create", "'room':'managed','name':'Carol','uses':2");
        assertThat(objects(alice.ask("strings.list", ""), "strings")).contains(string.without("string"));
        assertThat(alice.ask("strings.revoke", "'id':" + string.get("id").orElseThrow())
                        .text("state"))
                .contains("revoked");

        alice.ask("rooms.rekey", "'room':'managed'");
        alice.ask(
                "members.remove",
                "'room':'managed','endpoint':'" + bob.endpoint().nkey() + "'");
        assertThat(alice.ask("members.list", "'room':'managed'").array("members"))
                .hasSize(1);
        alice.ask("rooms.delete", "'room':'managed'");
        assertThat(alice.errorCode(alice.begin("rooms.join", "'room':'managed'")))
                .isEqualTo("room-not-found");
    }

    @Test
    void roomThatWasFoundByItsSubjectIsNotLookedUpAgainByItsId() throws Exception {
        roomWithBob("known", false);
        RoomNames names = new RoomNames();
        BusRoom found = names.find(bob, "known");

        assertThat(names.find(bob, found.id().value())).isSameAs(found);
        names.forget(found.id());
        assertThat(names.find(bob, found.id().value())).isNotSameAs(found);
    }

    @Test
    void invitationAndRemovalAreEventsAndTheRemovalEndsStreams() throws Exception {
        Json events = alice.open("events", "");
        BusRoom room = bob.createRoom();
        String name = "'room':'" + room.id().value() + "'";
        room.invite(aliceEndpoint);
        awaitEvent(events, room, "invitation");
        assertThat(alice.ask("invitations.list", "").toString())
                .contains(room.id().value());

        alice.ask("invitations.accept", "'from':['" + bob.endpoint().nkey() + "']");
        awaitEvent(events, room, "room-joined");
        Json stream = alice.open("subscribe", name);
        room.remove(aliceEndpoint);

        awaitEvent(events, room, "room-left");
        assertThat(alice.errorCode(stream)).isEqualTo("removed");
        room.invite(aliceEndpoint);
        awaitEvent(events, room, "room-joined");
        alice.ask("publish", name + ",'text':'back'");
        alice.ask("rooms.leave", name);
        assertThat(alice.ask("rooms.list", "").toString())
                .doesNotContain(room.id().value());
    }

    private static void awaitEvent(Json events, BusRoom room, String kind) throws InterruptedException {
        JsonMap event;
        do {
            event = alice.item(events);
        } while (!event.requiredText("kind").equals(kind)
                || !event.text("room_id").equals(Optional.of(room.id().value())));
    }

    @Test
    void tooManyStreamsAndTooLongALineAreRefused() throws Exception {
        List<Json> streams = new ArrayList<>();
        for (int i = 0; i < 1025; i++) {
            streams.add(alice.begin("events", ""));
        }
        assertThat(alice.errorCode(streams.get(1024))).isEqualTo("overloaded");
        for (Json stream : streams) {
            alice.tell("cancel", stream, "");
        }

        Json tooLong = alice.begin("publish", "'text':'" + "x".repeat(Content.LINE_BYTES) + "'");

        assertThat(alice.errorCode(tooLong)).isEqualTo("line-too-long");
        assertThat(alice.ask("hello", "").text("endpoint")).contains(aliceEndpoint.nkey());
    }

    @Test
    void damagedLinesNeverEndIt() throws Exception {
        queueWithBob("fuzz");
        List<String> methods =
                List.of("publish", "page", "history", "jobs.get", "ack", "cancel", "send", "finish", "hello");
        List<String> values =
                List.of("null", "-1", "1e999", "[]", "{}", "true", "''", "'\\ud800'", "9223372036854775807");
        List<String> names = List.of(
                "text", "data", "type", "limit", "before", "after", "ago_ms", "saved", "stream", "seq", "error");
        Random random = new Random(1);
        for (int i = 0; i < 1500; i++) {
            String method = methods.get(random.nextInt(methods.size()));
            String params = "'room':'fuzz','" + names.get(random.nextInt(names.size())) + "':"
                    + values.get(random.nextInt(values.size()));
            if (i % 5 == 0) {
                Json id = alice.begin(method, params);
                JsonMap answer = alice.next(id);
                assertThat(answer.toString()).as("%s with %s", method, params).doesNotContain("\"internal\"");
                alice.tell("cancel", id, "");
            } else {
                byte[] line = PipeProgram.line("'id':'damaged-" + i + "',", method, params);
                line[random.nextInt(line.length)] = (byte) random.nextInt(256);
                alice.write(random.nextBoolean() ? line : Arrays.copyOf(line, random.nextInt(line.length)));
            }
        }

        assertThat(alice.ask("publish", "'room':'fuzz','text':'alive'").bool("stored"))
                .contains(true);
        assertThat(alice.of(Json.NULL))
                .isNotEmpty()
                .allMatch(line -> line.object("error").isPresent());
    }

    private static Process process(String name, String... options) throws IOException {
        List<String> command = ChildJava.command(
                "-Xmx256m",
                "-XX:NewRatio=7",
                "-XX:+ExitOnOutOfMemoryError",
                "-Xlog:class+load:file=" + directory.resolve(name + ".classes"));
        command.addAll(List.of("io.unibus.node.cli.Main", "gateway", "--stdio", "--url=" + node.http()));
        command.addAll(List.of(options));
        return new ProcessBuilder(command)
                .redirectError(directory.resolve(name + ".log").toFile())
                .start();
    }

    @Test
    void endOfInputEndsTheProcessAfterItsMessages() throws Exception {
        roomWithBob("last", true);
        Process gateway = process("last", "--identity=" + directory.resolve("alice.seed"));
        try {
            PipeProgram program = new PipeProgram(gateway.getOutputStream(), gateway.getInputStream());
            Json stream = program.open("subscribe", "'room':'last','max_age_ms':0");
            Json published = program.begin("publish", "'room':'last','text':'bye'");
            program.close();

            assertThat(program.result(published).bool("stored")).contains(true);
            assertThat(program.errorCode(stream)).isEqualTo("closed");
            assertThat(gateway.waitFor()).isZero();
            assertThat(Files.readString(directory.resolve("last.classes"))).doesNotContain("io.undertow");
        } finally {
            gateway.destroyForcibly();
        }
    }

    @Test
    void largestPartsAndRepliesAtOnceDoNotEndTheProcess() throws Exception {
        byte[] largest = ("€" + "x".repeat((16 << 20) - 3)).getBytes(UTF_8);
        roomWithBob("large", false).serve("large", call -> {
            for (int left = Integer.parseInt(call.text()); left > 0; left--) {
                call.send(MessageType.TEXT, largest);
            }
        });
        Process gateway = process("large", "--identity=" + directory.resolve("alice.seed"));
        try (PipeProgram program = new PipeProgram(gateway.getOutputStream(), gateway.getInputStream())) {
            String target = "'room':'large','service':'large','text':";
            List<Json> calls = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                calls.add(program.open("call", target + "'1'"));
                calls.add(program.begin("request", target + "'1'"));
            }
            for (Json call : calls) {
                JsonMap line = program.next(call);
                line = line.get("method").isPresent() ? program.next(call) : line;
                line.object("error")
                        .ifPresent(error -> assertThat(error.toString()).contains("too-large"));
            }

            Json alone = program.open("call", target + "'2'");
            assertThat(program.text(alone).length()).isEqualTo(largest.length - 2);
            program.tell("ack", alone, "'seq':1");
            assertThat(program.text(alone).length()).isEqualTo(largest.length - 2);
            program.result(alone);
        } finally {
            gateway.destroyForcibly();
        }
    }

    @Test
    void missingIdentityIsTheAnswerAndSigtermEndsTheProcess() throws Exception {
        Process gateway = process("missing", "--identity=");
        try (PipeProgram program = new PipeProgram(gateway.getOutputStream(), gateway.getInputStream())) {
            assertThat(program.errorCode(program.begin("hello", ""))).isEqualTo("no-identity");

            gateway.toHandle().destroy();

            assertThat(gateway.waitFor()).isEqualTo(143);
        } finally {
            gateway.destroyForcibly();
        }
    }
}
