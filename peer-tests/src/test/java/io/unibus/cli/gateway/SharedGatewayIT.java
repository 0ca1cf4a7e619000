package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.socket.ChannelStreams;
import io.unibus.gateway.socket.SocketFile;
import io.unibus.gateway.socket.SocketServer;
import io.unibus.gateway.socket.SocketSettings;
import io.unibus.node.TestNode;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Speaks with Alice's gateway as several programs. The test stands in for the system's view of their processes. Bob uses the library. */
@Timeout(value = 5 * HangLimit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class SharedGatewayIT {
    private static final BlockingQueue<Consumer<Boolean>> FREEZERS = new LinkedBlockingQueue<>();

    private static Path socket;
    private static Path seed;
    private static TestNode node;
    private static UnibusClient bob;
    private static Gateway gateway;
    private static SocketServer server;

    private final List<SocketChannel> channels = new ArrayList<>();
    private PipeProgram first;
    private PipeProgram second;
    private BusRoom room;
    private String target;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = TestNode.start(directory.resolve("data"), Map.of());
        bob = UnibusClient.builder(node.http())
                .identity(Identity.create(directory.resolve("bob.seed")))
                .stateless()
                .connect();
        seed = directory.resolve("alice.seed");
        socket = directory.resolve("socket");
        SocketSettings settings = new SocketSettings(
                Identity.create(seed)::seedDigest,
                (pid, space, setFrozen, onEnd) -> Optional.of(() -> FREEZERS.add(setFrozen)),
                Duration.ofSeconds(1));
        gateway = Gateway.start(
                "test",
                listener -> UnibusClient.builder(node.http())
                        .identity(seed)
                        .listener(listener)
                        .connect());
        server = SocketServer.start(gateway, SocketFile.bind(socket, Optional.empty()), settings);
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
        bob.close();
        node.close();
    }

    @BeforeEach
    void connect() throws Exception {
        first = program();
        second = program();
        String id = first.ask("rooms.create", "'queue':true,'history':{'max_bytes':16777216}")
                .requiredText("room_id");
        target = "'room':'" + id + "','service':'sum','confirms_end':true";
        first.ask("members.invite", target + ",'endpoint':'" + bob.endpoint().nkey() + "'");
        room = bob.room(id);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (SocketChannel channel : channels) {
            channel.close();
        }
    }

    private SocketChannel channel() throws IOException {
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        channels.add(channel);
        return channel;
    }

    private PipeProgram program() throws IOException {
        SocketChannel channel = channel();
        return new PipeProgram(ChannelStreams.output(channel), ChannelStreams.input(channel));
    }

    private Json offer(PipeProgram program, String method, int slots) throws Exception {
        return program.open(method, target + ",'concurrency':" + slots);
    }

    private static Json take(PipeProgram program, Json service) throws InterruptedException {
        return program.item(service).get("stream").orElseThrow();
    }

    private JobHandle submit() {
        return room.jobs().submit(JobRequest.to("sum").lease(Duration.ofHours(1)));
    }

    private CompletableFuture<CallReply> call() {
        return room.requestAsync(CallRequest.to("sum").waitForWorker(true).timeout(HangLimit.DURATION));
    }

    private void awaitSlots(int slots) throws Exception {
        Polling.everyMillis(10)
                .await(
                        slots + " slots",
                        () -> room.present().stream()
                                        .flatMap(one -> one.services().stream())
                                        .mapToInt(ServiceInfo::capacity)
                                        .sum()
                                == slots);
    }

    private static void pollSignal(PipeProgram program, Json run) throws Exception {
        program.ask("signals.wait", "'stream':" + run + ",'name':'signal go','signal':'go','pending':true");
    }

    /** Lets a run wait for the signal that it has polled, and returns its watch. */
    private static Json idle(PipeProgram program, Json run) throws Exception {
        return program.begin("runs.watch", "'stream':" + run + ",'waits':['signal go'],'state':'idle'");
    }

    @ParameterizedTest
    @CsvSource({"end, idle", "fail, idle", "none, idle", "none, resuming"})
    void programWithOneSlotReplaysARunWhoseSlotWasUsed(String closing, String state) throws Exception {
        first.ask("rooms.upgrade", target);
        Json single = offer(first, "work", 1);
        JobHandle job = submit();
        Json waiting = take(first, single);
        pollSignal(first, waiting);
        first.begin("runs.watch", "'stream':" + waiting + ",'waits':['signal go'],'state':'busy'");
        if (!closing.equals("none")) {
            String event = "{'kind':'" + closing + "','use':'1 a','age_ms':0}";
            first.ask("runs.note", "'stream':" + waiting + ",'events':[" + event + "]");
        }
        first.begin("runs.watch", "'stream':" + waiting + ",'state':'idle'");
        JobHandle other = submit();
        first.ask("finish", "'stream':" + take(first, single));
        other.await(HangLimit.DURATION);
        offer(second, "work", 4);
        awaitSlots(5);

        job.signal("go", "");

        String watch = "'stream':" + waiting + ",'waits':['signal go'],'state':'" + state + "'";
        assertThat(first.ask("runs.watch", watch).bool("park")).contains(true);
    }

    @Test
    void onlyTheProgramThatParksAtOnceKeepsItsSlot() throws Exception {
        first.ask("rooms.upgrade", target);
        Json lending = offer(first, "work", 1);
        submit();
        Json idleRun = take(first, lending);
        Json keeping = second.open("work", target + ",'concurrency':1,'park_at_once':true");
        awaitSlots(2);
        submit();
        Json parking = take(second, keeping);

        pollSignal(second, parking);
        assertThat(second.result(idle(second, parking)).bool("park")).contains(true);
        submit();
        pollSignal(first, idleRun);
        idle(first, idleRun);

        take(first, lending);
        assertThat(second.of(keeping)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "serve"})
    void slotsAddUpAndAProgramThatDrainsTakesNoneFromAnother(String method) throws Exception {
        Json small = offer(first, method, 1);
        Json large = offer(second, method, 2);
        awaitSlots(3);
        for (int i = 0; i < 6; i++) {
            Object unused = method.equals("work") ? submit() : call();
        }
        Json last = take(first, small);
        Json running = take(second, large);
        take(second, large);

        first.tell("cancel", small, "");
        assertThat(first.errorCode(small)).isEqualTo("cancelled");
        second.tell("finish", running, "");
        take(second, large);
        first.tell("finish", last, "");

        awaitSlots(2);
        second.ask("hello", "");
        assertThat(second.of(large)).isEmpty();
    }

    @Test
    void jobOfADeadProgramGoesToAnotherWhoseOwnJobGoesOn() throws Exception {
        JobHandle orphan = submit();
        take(first, offer(first, "work", 1));
        JobHandle own = submit();
        Json work = offer(second, "work", 2);
        Json running = take(second, work);

        first.close();
        second.tell("finish", take(second, work), "'text':'adopted'");
        second.tell("finish", running, "'text':'own'");

        assertThat(orphan.await(HangLimit.DURATION).text()).isEqualTo("adopted");
        assertThat(own.await(HangLimit.DURATION).attempt()).isOne();
    }

    @Test
    void frozenProgramLosesAJobAfterItsLeaseAndGetsTheSlotBackWhenItsHandlerHasEnded() throws Exception {
        first.ask("hello", "'pid':1");
        Consumer<Boolean> setFrozen = FREEZERS.take();
        Json work = offer(first, "work", 2);
        JobHandle patient = submit();
        Json kept = take(first, work);
        JobHandle hasty = room.jobs().submit(JobRequest.to("sum").lease(Duration.ofSeconds(2)));
        Json lost = take(first, work);

        freezeUntil(setFrozen, () -> !first.of(lost).isEmpty());
        first.notification(lost, "cancelled");
        awaitSlots(0);
        second.tell("finish", take(second, offer(second, "work", 1)), "'text':'second'");
        setFrozen.accept(false);
        first.ask("finish", "'stream':" + kept);
        awaitSlots(2);
        first.ask("finish", "'text':'late','stream':" + lost);
        awaitSlots(3);

        assertThat(hasty.await(HangLimit.DURATION).text()).isEqualTo("second");
        assertThat(patient.await(HangLimit.DURATION).attempt()).isOne();
    }

    @Test
    void callThatOutlivesAShortFreezeStillTakesItsSlot() throws Exception {
        first.ask("hello", "'pid':1");
        Consumer<Boolean> setFrozen = FREEZERS.take();
        CompletableFuture<CallReply> reply = call();
        Json handler = take(first, offer(first, "serve", 2));

        setFrozen.accept(true);
        setFrozen.accept(false);

        awaitSlots(1);
        first.tell("finish", handler, "'text':'done'");
        assertThat(reply.join().text()).isEqualTo("done");
        awaitSlots(2);
    }

    @Test
    void idempotentCallOfAFrozenProgramGoesToAnother() throws Exception {
        first.ask("hello", "'pid':1");
        Json service = offer(first, "serve", 1);
        awaitSlots(1);
        CompletableFuture<CallReply> reply =
                room.requestAsync(CallRequest.to("sum").idempotent().timeout(HangLimit.DURATION));
        take(first, service);
        Json other = offer(second, "serve", 1);

        freezeUntil(FREEZERS.take(), () -> reply.isDone() || !second.of(other).isEmpty());
        assertThat(reply).isNotDone();
        second.tell("finish", take(second, other), "'text':'second'");

        assertThat(reply.join().text()).isEqualTo("second");
    }

    @Test
    void callsOfAFrozenProgramEndInBothDirections() throws Exception {
        first.ask("hello", "'pid':1");
        CompletableFuture<CallReply> reply = call();
        take(first, offer(first, "serve", 1));
        Json service = offer(second, "serve", 1);
        first.open("call", target + ",'two_way':true,'wait':true,'timeout_ms':0");
        Json handler = take(second, service);

        freezeUntil(FREEZERS.take(), () -> reply.isDone() && !second.of(handler).isEmpty());

        assertThatThrownBy(reply::join).cause().hasFieldOrPropertyWithValue("code", "peer-lost");
        second.notification(handler, "cancelled");
    }

    @Test
    void eachProgramKeepsItsOwnLimitOverAllItsServices() throws Exception {
        String other = target.replace("'sum'", "'mail'");
        room.jobs().submitAll(Collections.nCopies(5, JobRequest.to("sum")));
        Json sums = first.open("work", target + ",'total_concurrency':1");
        Json run = take(first, sums);
        Json mails = first.open("work", other + ",'total_concurrency':1");
        JobHandle mail = room.jobs().submit("mail", "");
        Json ofSecond = second.open("work", target + ",'total_concurrency':2");
        Json next = take(second, ofSecond);
        take(second, ofSecond);
        second.ask("finish", "'stream':" + next);
        take(second, ofSecond);
        assertThat(first.of(sums)).isEmpty();
        assertThat(first.of(mails)).isEmpty();

        first.ask("finish", "'stream':" + run);
        first.ask("finish", "'stream':" + take(first, mails));
        mail.await(HangLimit.DURATION);
        take(first, sums);
        assertThat(second.of(ofSecond)).isEmpty();
    }

    private static void freezeUntil(Consumer<Boolean> setFrozen, BooleanSupplier condition) {
        Polling.everyMillis(50).await("the effect of the freeze", () -> {
            setFrozen.accept(true);
            return condition.getAsBoolean();
        });
    }

    @Test
    void programThatCannotBeSeenIsFrozenWithoutItsPulse() throws Exception {
        submit();
        Json attempt = take(first, first.open("work", target + ",'confirms_start':true"));

        assertThat(first.ask("hello", "'pulses':true").integer("pulse_ms")).contains(100L);

        first.notification(attempt, "cancelled");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'rate_starts':1000,'rate_period_ms':1000", "'drop_old_results':true", "'inline_limit':65536"})
    void changedOfferWorksBesideTheOldOne(String option) throws Exception {
        JobHandle old = submit();
        Json running = take(first, offer(first, "work", 1));
        assertThat(first.errorCode(first.begin("work", target)))
                .as("of the same program")
                .isEqualTo("conflict");

        Json changed = second.open("work", target + "," + option);
        JobHandle fresh = submit();
        second.tell("finish", take(second, changed), "'text':'new'");
        first.tell("finish", running, "");

        assertThat(fresh.await(HangLimit.DURATION).text()).isEqualTo("new");
        assertThat(old.await(HangLimit.DURATION).attempt()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "serve"})
    void callerReachesOnlyAProgramThatAllowsIt(String method) throws Exception {
        String alice = first.ask("hello", "").requiredText("endpoint");
        Json narrow = first.open(method, target + ",'concurrency':8,'allow':['" + alice + "']");
        Json wide = offer(second, method, 1);
        awaitSlots(1);
        for (int i = 0; i < 3; i++) {
            Object unused = method.equals("work") ? submit() : call();
        }
        for (int i = 0; i < 3; i++) {
            second.tell("finish", take(second, wide), "");
        }

        second.tell("cancel", wide, "");
        awaitSlots(8);

        first.ask("hello", "");
        assertThat(first.of(narrow)).isEmpty();
        if (method.equals("serve")) {
            assertThatThrownBy(call()::join).cause().hasFieldOrPropertyWithValue("code", "not-allowed");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "jobs.submit", "jobs.list"})
    void roomWithHistoryRefusesJobsAndNamesTheWayToAQueue(String method) throws Exception {
        String history = first.ask("rooms.create", "'history':true").requiredText("room_id");

        JsonMap response = second.next(second.begin(method, "'service':'sum','room':'" + history + "'"));

        assertThat(response.object("error").orElseThrow())
                .asString()
                .contains("room-not-a-queue", "`unibus room create NAME --queue`", "unibus job salvage");
    }

    @Test
    void callsGoOnWhileTheAllowedCallersChange() throws Exception {
        Json wide = offer(first, "serve", 16);
        awaitSlots(16);
        for (int round = 0; round < 20; round++) {
            Json narrow = second.begin(
                    "serve",
                    target + ",'concurrency':1,'allow':['" + bob.endpoint().nkey() + "']");
            CompletableFuture<CallReply> reply =
                    room.requestAsync(CallRequest.to("sum").timeout(HangLimit.DURATION));
            Polling.everyMillis(1)
                    .await("the call", () -> reply.isDone() || !first.of(wide).isEmpty());
            assertThat(reply).isNotDone();
            first.tell("finish", take(first, wide), "'text':'done'");
            assertThat(reply.join().text()).isEqualTo("done");
            second.tell("cancel", narrow, "");
        }
    }

    @Test
    void jobsOfAGroupKeepTheOrderOfTheirLinesWhateverTheirSize() throws Exception {
        List<Json> submissions = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            String job = "'group':'g','text':'text'" + (i % 10 == 0 ? ",'inline_limit':1" : "");
            first.begin("jobs.submit", target + ",'group':'g','attempts':'malformed'");
            submissions.add(
                    i % 4 == 0
                            ? first.begin("jobs.submit_all", target + ",'jobs':[{'service':'sum'," + job + "}]")
                            : first.begin("jobs.submit", target + "," + job));
        }

        Json work = second.open("work", target + ",'takes_files':true");
        for (Json submission : submissions) {
            JsonMap answer = first.result(submission);
            JsonMap expected =
                    (JsonMap) answer.array("jobs").stream().findFirst().orElse(answer);
            JsonMap job = second.item(work);
            assertThat(job.text("id")).isEqualTo(expected.text("id"));
            second.tell("finish", job.get("stream").orElseThrow(), "");
        }
    }

    @Test
    void writesToAValueKeepTheOrderOfTheirLines() throws Exception {
        first.ask("rooms.upgrade", target);
        List<Json> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            first.begin("values.delete", target + ",'name':'v'");
            puts.add(first.begin("values.put", target + ",'name':'v','if_version':0,'text':'" + i + "'"));
        }

        for (Json put : puts) {
            assertThat(first.result(put).requiredInteger("version")).isPositive();
        }
        assertThat(first.ask("values.get", target + ",'name':'v'")
                        .object("value")
                        .orElseThrow()
                        .text("text"))
                .contains("99");
    }

    @Test
    void flushNamesAResultUntilItIsStored() throws Exception {
        String service = "'service':'sum','room':'"
                + first.ask("rooms.create", "'queue':true").requiredText("room_id") + "'";
        String id = first.ask("jobs.submit", service + ",'text':''").requiredText("id");
        Json running = take(first, first.open("work", service));
        Json events = first.open("events", "");

        gateway.setSuspended(true);
        try {
            while (!first.item(events).requiredText("kind").equals("disconnected")) {
                // Other events may come first.
            }
            first.tell("finish", running, "'text':'done'");
            assertThat(first.ask("flush", "'timeout_ms':100").array("unstored"))
                    .containsExactly(Json.object().with("id", id).with("service", "sum"));
            assertThat(second.ask("flush", "").array("unstored")).isEmpty();
        } finally {
            gateway.setSuspended(false);
        }

        assertThat(first.ask("flush", "").array("unstored")).isEmpty();
        assertThat(first.ask("jobs.get", service + ",'id':'" + id + "'").text("state"))
                .contains("done");
    }

    @Test
    void connectionOfAProgramWithoutFlushLastsUntilItsResultIsStored() throws Exception {
        JobHandle job = submit();
        Json withoutFlush = take(first, offer(first, "work", 1));
        submit();
        Json withFlush = take(second, offer(second, "work", 1));
        Json events = first.open("events", "");

        gateway.setSuspended(true);
        try {
            while (!first.item(events).requiredText("kind").equals("disconnected")) {
                // Other events may come first.
            }
            first.tell("finish", withoutFlush, "'text':'done'");
            first.close();
            second.tell("finish", withFlush, "");
            assertThat(second.ask("flush", "'timeout_ms':200").array("unstored"))
                    .hasSize(1);
            second.close();

            assertThat(second.ended()).succeedsWithin(HangLimit.DURATION);
            assertThat(first.ended()).isNotDone();
        } finally {
            gateway.setSuspended(false);
        }

        assertThat(first.ended()).succeedsWithin(HangLimit.DURATION);
        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("done");
    }

    @Test
    void programThatFloodsAndNeverReadsHoldsUpNoOther() throws Exception {
        String job = room.jobs()
                .submit(JobRequest.to("sum").text("x".repeat(500_000)))
                .id();
        PipeProgram deaf = new PipeProgram(ChannelStreams.output(channel()), InputStream.nullInputStream());
        for (int i = 0; i < 5_000; i++) {
            deaf.begin("jobs.content", target + ",'id':'" + job + "'");
            deaf.begin("subscribe", target);
        }

        second.tell("finish", take(second, offer(second, "work", 1)), "'text':'done'");

        assertThat(second.ask("jobs.wait", target + ",'id':'" + job + "'").text("text"))
                .contains("done");
    }

    @Test
    void waitingCallsOfProgramsTakeTurns() throws Exception {
        String waiting = target + ",'wait':true,'timeout_ms':0,'text':";
        for (int i = 0; i < 3; i++) {
            first.open("call", waiting + "'first'");
        }
        second.open("call", waiting + "'second'");
        BlockingQueue<String> runs = new LinkedBlockingQueue<>();

        room.serve(ServiceOffer.named("sum").concurrency(1), call -> runs.add(call.text()));

        assertThat(List.of(runs.take(), runs.take(), runs.take())).containsExactly("first", "second", "first");
    }

    @Test
    void programNamesNoFileOfTheGatewayAndStagesItsOwn() throws Exception {
        String file = target + ",'name':'a.txt'";
        for (String method : List.of("files.put", "files.get", "jobs.submit")) {
            assertThat(first.errorCode(first.begin(method, file + ",'path':'" + seed + "'")))
                    .isEqualTo("invalid-params");
        }
        Json staged = first.open("stage", "");
        first.ask("send", "'text':'one','stream':" + staged);
        first.ask("send", "'text':'two','stream':" + staged);

        assertThat(second.errorCode(second.begin("files.put", file + ",'staged':" + staged)))
                .isEqualTo("invalid-params");
        first.ask("files.put", file + ",'staged':" + staged);

        assertThat(room.files().open("a.txt")).hasContent("onetwo");
        assertThat(first.ask("files.get", file).text("safe_name")).contains("a.txt");

        Json last = first.begin("jobs.submit", target + ",'inline_limit':1,'staged':" + staged);
        first.close();
        assertThat(first.result(last).text("state")).contains("waiting");
    }

    @Test
    void messageIsStoredAlthoughItsProgramLeavesAtOnce() throws Exception {
        String id = first.ask("rooms.create", "'history':true").requiredText("room_id");
        Json last = first.begin("publish", "'room':'" + id + "','text':'bye'");

        first.close();

        assertThat(first.result(last).bool("stored")).contains(true);
    }
}
