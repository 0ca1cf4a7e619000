package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.MessageLoss;
import io.unibus.client.PlainQueues;
import io.unibus.client.RefusedFrame;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.stdio.StdioServer;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Makes each operation, field and event of {@code api/gateway.txt} occur at a real gateway. Extend it with that file. */
@Timeout(value = 5 * HangLimit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class GatewayApiIT {
    private static final String ROOM = "'room':'team'";
    private static final String QUEUE = "'room':'queue'";

    private final CompletableFuture<ClientListener> listener = new CompletableFuture<>();

    @Test
    void gatewayHasExactlyTheDescribedFields(@TempDir Path directory) throws Exception {
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        try (TestNode node = TestNode.start(directory.resolve("data"), Map.of());
                UnibusClient bob = newPeer(node, directory.resolve("bob.seed")).connect();
                OutputStream responses = Channels.newOutputStream(out.sink())) {
            Gateway gateway = Gateway.start("test", given -> {
                listener.complete(given);
                return newPeer(node, directory.resolve("alice.seed"))
                        .listener(given)
                        .connect();
            });
            Thread server = new Thread(new StdioServer(gateway, Channels.newInputStream(in.source()), responses)::run);
            server.start();
            try (PipeProgram pipes =
                    new PipeProgram(Channels.newOutputStream(in.sink()), Channels.newInputStream(out.source()))) {
                DescribedProgram alice = new DescribedProgram(pipes, GatewayDescription.read());

                useAll(alice, gateway, bob, directory.resolve("data"));
                upgradePlainQueue(alice, node, Identity.load(directory.resolve("alice.seed")));
                loseJobs(alice, node, Identity.load(directory.resolve("alice.seed")));

                alice.assertAllOccurred();
            } finally {
                server.join();
            }
        }
    }

    @Test
    void queueWithFlowsIsCreatedInOneChange(@TempDir Path directory) throws Exception {
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        try (TestNode node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.USER_MAX_CHANGES, "1"));
                OutputStream responses = Channels.newOutputStream(out.sink())) {
            UnibusClientBuilder peer = newPeer(node, directory.resolve("alice.seed"));
            Gateway gateway =
                    Gateway.start("test", given -> peer.listener(given).connect());
            Thread server = new Thread(new StdioServer(gateway, Channels.newInputStream(in.source()), responses)::run);
            server.start();
            try (PipeProgram alice =
                    new PipeProgram(Channels.newOutputStream(in.sink()), Channels.newInputStream(out.source()))) {
                JsonMap queue = alice.ask("rooms.create", "'flows':true");

                assertThat(queue.bool("flows")).contains(true);
            } finally {
                server.join();
            }
        }
    }

    private static UnibusClientBuilder newPeer(TestNode node, Path seed) {
        Identity.create(seed);
        return UnibusClient.builder(node.http()).identity(seed);
    }

    private void useAll(DescribedProgram alice, Gateway gateway, UnibusClient bob, Path data) throws Exception {
        Endpoint endpoint = Endpoint.parse(alice.ask("hello", "").requiredText("endpoint"));
        CommandRun added = CommandRun.of("user add " + endpoint.nkey() + " --handle alice --admin --data-dir " + data);
        assertThat(added.exitCode()).as(added.err()).isZero();
        alice.ask("rooms.create", "'subject':'team','name':'Alice','history':true");
        alice.ask(
                "members.invite",
                ROOM + ",'name':'Bob','endpoint':'" + bob.endpoint().nkey() + "'");
        BusRoom team = bob.room("team");
        useMessages(alice);
        loseMessages(alice);
        makeCalls(alice, team);
        serveCalls(alice, team);
        alice.ask("rooms.create", "'subject':'queue','name':'Alice','queue':true");
        useJobs(alice);
        useQueue(alice);
        useSchedules(alice);
        useTeamOptions(alice);
        useFiles(alice, data.resolveSibling("large"));
        useFlows(alice);
        useUndos(alice);
        listManyQuestions(alice);
        useValues(alice);
        converse(alice);
        flush(alice, gateway);
        useInvitationStrings(alice);
        manageRooms(alice, bob.endpoint());
        Json events = alice.open("events", "");
        BusRoom other = bob.createRoom();
        other.invite(endpoint);
        alice.eventsUntil(events, "invitation");
        alice.ask("invitations.list", "");
        alice.ask("invitations.accept", "'from':['" + bob.endpoint().nkey() + "']");
        alice.eventsUntil(events, "room-joined");
        alice.ask("rooms.leave", "'room':'" + other.id().value() + "'");
        reportEvents(listener.join(), other.id(), bob.endpoint());
        alice.eventsUntil(events, "handler-failed");
    }

    private static void loseMessages(DescribedProgram alice) throws Exception {
        String brief = "'room':'brief'";
        alice.ask("rooms.create", "'subject':'brief','history':{'max_bytes':2097152}");
        for (int i = 0; i < 8; i++) {
            alice.ask("publish", brief + ",'text':'" + "x".repeat(400_000) + "'");
        }
        Json stream = alice.open("subscribe", brief + ",'saved':'late','after':1,'loss_items':true");
        alice.item(stream);
        alice.item(stream);
        alice.ask("cancel", "'stream':" + stream);
        alice.ask("rooms.delete", brief);
    }

    private static void useMessages(DescribedProgram alice) throws Exception {
        alice.open("subscribe", ROOM + ",'from':'now'");
        Json stream = alice.open("subscribe", ROOM);
        alice.ask("publish", ROOM + ",'text':'hi'");
        alice.ask("publish", ROOM + ",'data':'AA'");
        alice.item(stream);
        alice.ask("ack", "'seq':1,'stream':" + stream);
        alice.ask("cancel", "'stream':" + stream);
        alice.ask("page", ROOM);
        alice.item(alice.open("history", ROOM));
        Json history = alice.open("history", ROOM + ",'from':'beginning','limit':1");
        alice.item(history);
        alice.result(history);
    }

    private static void makeCalls(DescribedProgram alice, BusRoom ofBob) throws Exception {
        ofBob.serve("greet", call -> call.reply("hi"));
        alice.ask("request", ROOM + ",'service':'greet','wait':true");
        alice.ask("request", ROOM + ",'service':'greet'");
        Json call = alice.open("call", ROOM + ",'service':'greet'");
        alice.item(call);
        alice.result(call);
        alice.ask("present", ROOM);
        alice.item(alice.open("presence", ROOM));
    }

    private static void serveCalls(DescribedProgram alice, BusRoom ofBob) throws Exception {
        Json service = alice.open("serve", ROOM + ",'service':'ask'");
        try (OutgoingCall call = ofBob.stream(
                CallRequest.to("ask").text("hi").waitForWorker(true).timeout(HangLimit.DURATION))) {
            Json incoming = alice.item(service).get("stream").orElseThrow();
            alice.item(incoming);
            alice.notification(incoming, "end");
            alice.ask("send", "'text':'hi','stream':" + incoming);
            alice.ask("send", "'data':'AA','stream':" + incoming);
            call.cancel();
            alice.notification(incoming, "cancelled");
        }
    }

    private static void useJobs(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'simple'";
        Json work = alice.open("work", service);
        String done = QUEUE + "," + idOf(alice.ask("jobs.submit", service));
        alice.ask("finish", "'stream':" + alice.item(work).get("stream").orElseThrow());
        alice.ask("jobs.wait", done);
        String failed = QUEUE + "," + idOf(alice.ask("jobs.submit", service + ",'key':'second','attempts':1"));
        alice.ask(
                "finish",
                "'error':{},'stream':" + alice.item(work).get("stream").orElseThrow());
        alice.error(alice.begin("jobs.wait", failed));
        alice.ask("jobs.get", failed);
        alice.ask("jobs.list", QUEUE);
    }

    private static void useQueue(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'sum'";
        String job = QUEUE + ","
                + idOf(
                        alice.ask(
                                "jobs.submit",
                                service
                                        + ",'key':'k','rerun_expired':true,'group':'g','time_limit_ms':600000,'backoff_ms':5,'inline_limit':65536"));
        alice.ask("jobs.submit_all", QUEUE + ",'jobs':[{'service':'sum','key':'k','rerun_expired':true}]");
        alice.error(
                alice.begin("jobs.submit_all", QUEUE + ",'jobs':[{'service':'sum','delay_ms':600000},{'service':''}]"));
        alice.ask("jobs.content", job);
        alice.ask("jobs.stats", QUEUE);
        alice.item(alice.open("jobs.metrics", QUEUE + ",'listen':'127.0.0.1:0'"));
        Json work = alice.open("work", service + ",'confirms_start':true");
        String stream = "'stream':" + alice.item(work).get("stream").orElseThrow();
        alice.ask("started", stream);
        alice.ask("progress", stream + ",'text':'half'");
        alice.ask("steps.store", stream + ",'name':'a','text':'one'");
        alice.ask("steps.store", stream + ",'name':'b','data':'AA'");
        assertThat(alice.ask("steps.store", stream + ",'name':'a','text':'one','echo':false")
                        .fields())
                .containsOnlyKeys("type");
        assertThat(alice.ask("steps.store", stream + ",'name':'a','text':'two','echo':false")
                        .text("text"))
                .contains("one");
        alice.ask("steps.find", stream + ",'name':'a'");
        assertThat(alice.ask("steps.find", stream + ",'name':'c'").object("value"))
                .isEmpty();
        alice.ask("sleep", stream + ",'name':'nap','duration_ms':0");
        alice.ask("jobs.retry", job);
        alice.ask("finish", stream + ",'error':{'permanent':true}");
        alice.error(alice.begin("jobs.wait", job));
        alice.ask("jobs.list", QUEUE + ",'phases':['failed']");
        alice.ask("jobs.list", QUEUE + ",'group':'anna'");
        alice.ask("jobs.cancel", job);
        alice.ask("jobs.forget", job);
    }

    private static void useTeamOptions(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'index'";
        String edit = service + ",'tenant':7,'tags':{'doc':1},'group':'doc','debounce_ms':600000";
        assertThat(alice.ask("jobs.pause", service).bool("changed")).contains(true);
        String first = QUEUE + "," + idOf(alice.ask("jobs.submit", edit));
        JsonMap second = alice.ask("jobs.submit", edit + ",'max_delay_ms':900000");
        String job = QUEUE + "," + idOf(second);
        assertThat(alice.ask("jobs.get", first).text("replaced_by")).isEqualTo(second.text("id"));
        assertThat(alice.ask("jobs.submit", service + ",'group':'doc','if_busy':'skip'")
                        .text("id"))
                .isEqualTo(second.text("id"));
        assertThat(alice.ask("jobs.run_now", job).bool("changed")).contains(true);
        assertThat(alice.ask("jobs.accept_new_path", job).bool("changed")).contains(false);
        alice.ask("jobs.stats", QUEUE);
        assertThat(alice.ask("jobs.resume", service).bool("changed")).contains(true);

        String limits = ",'tenant_concurrency':1,'tenant_rate_starts':9,'tenant_rate_period_ms':1000";
        JsonMap incoming = alice.item(alice.open("work", service + limits));
        assertThat(incoming.text("tenant")).contains("7");
        assertThat(alice.ask("jobs.cancel", job + ",'force':true").bool("changed"))
                .contains(true);
        assertThat(alice.ask("jobs.get", job).text("cancelled_by_name")).contains("Alice");

        alice.ask("jobs.search", QUEUE);
        String search = QUEUE + ",'tenant':'7','tags':{'doc':'1'},'limit':2";
        JsonMap page = alice.ask("jobs.search", search);
        assertThat(page.array("jobs")).hasSize(2);
        JsonMap rest = alice.ask("jobs.search", search + ",'after':'" + page.requiredText("next") + "'");
        assertThat(rest).isEqualTo(Json.object().with("jobs", Json.array(List.of())));
        alice.ask("finish", "'stream':" + incoming.get("stream").orElseThrow());
        useRetryPolicy(alice);
    }

    private static void useRetryPolicy(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'hook'";
        String policy = ",'retry_for_ms':600000,'backoff_ms':1,'time_limit_ms':60000,'total_concurrency':2";
        String job = QUEUE + "," + idOf(alice.ask("jobs.submit", service + ",'timeout_ms':60000"));
        Json work = alice.open("work", service + policy);
        for (int attempt = 1; attempt <= 6; attempt++) {
            JsonMap incoming = alice.item(work);
            assertThat(incoming.bool("last_attempt")).contains(false);
            assertThat(alice.ask("jobs.get", job).text("retry_until").isPresent())
                    .isEqualTo(attempt > 1);
            String error = attempt < 6 ? ",'error':{'code':'down','message':'No answer.'}" : "";
            alice.ask("finish", "'stream':" + incoming.get("stream").orElseThrow() + error);
        }

        alice.ask("jobs.submit_all", QUEUE + ",'timeout_ms':60000,'jobs':[{'service':'once'}]");
        JsonMap only = alice.item(alice.open("work", QUEUE + ",'service':'once','attempts':1"));
        assertThat(only.bool("last_attempt")).contains(true);
        alice.ask("finish", "'stream':" + only.get("stream").orElseThrow());
    }

    private static void flush(DescribedProgram alice, Gateway gateway) throws Exception {
        String service = QUEUE + ",'service':'flushed'";
        alice.ask("jobs.submit", service);
        Json stream = alice.item(alice.open("work", service)).get("stream").orElseThrow();
        Json events = alice.open("events", "");
        gateway.setSuspended(true);
        alice.eventsUntil(events, "disconnected");
        alice.ask("finish", "'stream':" + stream);
        assertThat(alice.ask("flush", "'timeout_ms':0").array("unstored")).isNotEmpty();
        gateway.setSuspended(false);
        assertThat(alice.ask("flush", "").array("unstored")).isEmpty();
    }

    private static void useSchedules(DescribedProgram alice) throws Exception {
        alice.ask("schedules.set", QUEUE + ",'name':'often','cron':'* * * * * *','service':'tick'");
        alice.ask("jobs.get", QUEUE + "," + idOf(alice.item(alice.open("work", QUEUE + ",'service':'tick'"))));
        alice.ask("schedules.set", QUEUE + ",'name':'often','cron':'@yearly','service':'tick','tags':{'by':'code'}");
        alice.ask("schedules.list", QUEUE);
        alice.ask("schedules.remove", QUEUE + ",'name':'often'");
    }

    private static void useFiles(DescribedProgram alice, Path large) throws Exception {
        String path = ",'path':'" + Files.write(large, new byte[1 << 20]) + "'";
        String file = ROOM + ",'name':'a.txt'";
        Json messages = alice.open("subscribe", ROOM);
        alice.ask("files.put", ROOM + ",'name':'large'" + path);
        alice.ask("files.put", file + ",'text':'hi','keep_ms':600000");
        alice.item(messages);
        alice.ask("files.get", file);
        alice.ask("files.get", ROOM + ",'name':'large'" + path);
        alice.item(alice.open("files.read", file));
        alice.ask("files.list", ROOM);
        alice.ask("files.list", ROOM + ",'all':true");
        alice.ask("files.delete", file);

        String service = QUEUE + ",'service':'large'";
        String job = QUEUE + "," + idOf(alice.ask("jobs.submit", service + path));
        alice.ask("jobs.content", job + ",'takes_files':true");
        String stream = "'stream':"
                + alice.item(
                                alice.open(
                                        "work",
                                        service
                                                + ",'takes_files':true,'drop_old_results':true,'inline_limit':65536,'park_at_once':true"))
                        .get("stream")
                        .orElseThrow();
        assertThat(alice.ask("steps.store", stream + ",'name':'file'" + path).fields())
                .containsOnlyKeys("type");
        alice.ask("reply", stream + ",'text':'replaced'");
        alice.ask("reply", stream + path);
        alice.ask("finish", stream);
        alice.ask("jobs.wait", job + ",'takes_files':true");
        alice.error(alice.begin("jobs.wait", job));
    }

    private static void useFlows(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'parent'";
        String job = QUEUE + "," + idOf(alice.ask("jobs.submit", service));
        Json parents = alice.open("work", service);
        String stream = nextJob(alice, parents);
        Json output = alice.open("jobs.output", job);
        alice.ask("emit", stream + ",'text':'hi'");
        alice.ask("emit", stream + ",'step':'draft','step_try':1,'data':'AA'");
        assertThat(alice.item(output).text("text")).contains("hi");

        String spawn = stream + ",'children':[{'name':'a','service':'child'},{'name':'b','service':'nobody'}]";
        String second = QUEUE + ","
                + idOf((JsonMap)
                        alice.ask("children.spawn", spawn).array("children").get(1));
        alice.ask("children.spawn", spawn + ",'name':'list','announce':true,'more':false");
        alice.ask("jobs.get", second);
        String join = ",'name':'join a','children':['a','b']";
        assertThat(alice.ask("children.join", stream + join).bool("asleep")).contains(true);
        alice.ask("finish", stream);
        alice.ask("jobs.cancel", second);
        Json children = alice.open("work", QUEUE + ",'service':'child','inline_limit':65536");
        alice.ask("finish", nextJob(alice, children) + ",'text':'" + "x".repeat(70_000) + "'");
        stream = nextJob(alice, parents);
        alice.ask("children.join", stream + ",'name':'join a','children':['a'],'more':true");
        assertThat(alice.ask("children.join", stream + ",'name':'join a','children':['b'],'listed':1")
                        .array("outcomes"))
                .hasSize(2);

        String wait = ",'name':'signal go','signal':'go'";
        assertThat(alice.ask("jobs.signal", job + ",'name':'other'").bool("pending"))
                .contains(true);
        assertThat(alice.ask("signals.wait", stream + wait).bool("asleep")).contains(true);
        alice.ask("finish", stream);
        Polling.everyMillis(10)
                .await(
                        "the wait",
                        () -> alice.ask("jobs.get", job).text("awaited_signal").isPresent());
        alice.ask("jobs.signal", job + ",'name':'go','text':'yes'");
        stream = nextJob(alice, parents);
        assertThat(alice.ask("signals.wait", stream + wait).object("signal")).isPresent();

        String ask = ",'name':'ask pay ↻2','text':'Pay?','choices':['Yes'],'timeout_ms':3600000";
        assertThat(alice.ask("questions.ask", stream + ask).bool("asleep")).contains(true);
        alice.ask("finish", stream);
        Polling.everyMillis(10)
                .await(
                        "the question",
                        () -> !alice.ask("questions.list", QUEUE)
                                .array("questions")
                                .isEmpty());
        String asking = job.replace("'id'", "'job'");
        JsonMap question =
                (JsonMap) alice.ask("questions.list", asking).array("questions").get(0);
        assertThat(question.text("name")).contains("pay");
        alice.ask("questions.answer", asking + ",'text':'yes','comment':'now'");
        stream = nextJob(alice, parents);
        assertThat(alice.ask("questions.ask", stream + ask).object("answer")).isPresent();
        assertThat(alice.ask("jobs.step", job + ",'name':'ask pay ↻2'").object("value"))
                .isPresent();
        alice.ask("finish", waitSideBySide(alice, stream, parents, job));
        waitForSpace(alice);
    }

    private static void upgradePlainQueue(DescribedProgram alice, TestNode node, Identity owner) throws Exception {
        PlainQueues.create(
                node.client(owner), owner, "plain", new HistoryPolicy(Duration.ofHours(1), 1 << 20), Map.of());
        String service = "'room':'plain','service':'parent'";
        alice.ask("jobs.submit", service);
        String stream = nextJob(alice, alice.open("work", service));
        String spawn = stream + ",'children':[{'name':'a','service':'nobody'}]";

        alice.error(alice.begin("undos.owe", stream + ",'name':'reserve'"));
        alice.error(alice.begin("children.spawn", spawn));
        alice.ask("rooms.upgrade", "'room':'plain'");

        assertThat(alice.ask("children.spawn", spawn).array("children")).hasSize(1);
    }

    /** Loses ended jobs to the trim of an old queue, and after its upgrade their contents to the budget of its archive. */
    private static void loseJobs(DescribedProgram alice, TestNode node, Identity owner) throws Exception {
        PlainQueues.create(node.client(owner), owner, "old", new HistoryPolicy(Duration.ofHours(1), 1 << 20), Map.of());
        String room = "'room':'old'";
        assertThat(alice.ask("jobs.stats", room).text("upgrade_advice")).isPresent();
        Polling.everyMillis(10).await("a lost job", () -> {
            endLargeJob(alice, room);
            return alice.ask("jobs.search", room + ",'key':'none'").text("loss").isPresent();
        });

        assertThat(alice.error(alice.begin("jobs.get", room + ",'id':'abcdef'")).toString())
                .contains("job-not-found", "may be missing");

        alice.ask("rooms.upgrade", room);

        assertThat(alice.ask("jobs.stats", room).text("upgrade_advice")).isEmpty();
        Polling.everyMillis(10).await("a lost content", () -> {
            endLargeJob(alice, room);
            return alice.ask("jobs.stats", room)
                    .object("retention")
                    .flatMap(retention -> retention.text("values_lost_until"))
                    .isPresent();
        });
    }

    private static void endLargeJob(DescribedProgram alice, String room) throws Exception {
        byte[] incompressible = new byte[500_000];
        ThreadLocalRandom.current().nextBytes(incompressible);
        String job = ",'service':'nobody','data':'" + Base64.getEncoder().encodeToString(incompressible) + "'";
        alice.ask("jobs.cancel", room + "," + idOf(alice.ask("jobs.submit", room + job)));
    }

    private static void waitForSpace(DescribedProgram alice) throws Exception {
        String room = "'room':'api.small'";
        alice.ask("rooms.create", "'subject':'api.small','queue':true,'history':{'max_bytes':1048576}");
        alice.ask("jobs.submit", room + ",'service':'parent'");
        Json work = alice.open("work", room + ",'service':'parent'");
        String stream = nextJob(alice, work);
        String child = "{'name':'%s','service':'nobody','text':'" + "x".repeat(500_000) + "'}";
        String children = ",'children':[" + child.formatted("a") + "," + child.formatted("b") + "]";

        assertThat(alice.ask("children.spawn", stream + ",'pending':true,'name':'both'" + children)
                        .bool("pending"))
                .contains(true);
        alice.ask("finish", stream);
    }

    /** Parks a job with a wait of each kind, and returns the stream of its next run. */
    private static String waitSideBySide(DescribedProgram alice, String stream, Json work, String job)
            throws Exception {
        String look = stream + ",'pending':true";
        String event =
                "{'kind':'begin','use':'1 a','age_ms':0,'outer':'1 b','loose':true,'role':'binds','prompt':true},"
                        + "{'kind':'fail','use':'1 a','age_ms':0,'counts':'61 1','error':'e'},{'kind':'pace','use':'','age_ms':0}";
        alice.ask("runs.past", stream);
        alice.ask("runs.note", stream + ",'events':[" + event + "]");
        alice.ask("runs.note", stream + ",'events':[],'held':false");
        assertThat(alice.ask("steps.store", stream + ",'name':'s','text':'','ordered':true")
                        .texts("steps"))
                .containsExactly("s");
        alice.ask("children.spawn", look + ",'name':'c','children':[{'name':'c','service':'nobody'}]");
        Map<String, String> waits = Map.of(
                "sleep", ",'duration_ms':",
                "children.join", ",'children':['c'],'timeout_ms':",
                "signals.wait", ",'signal':'stop','timeout_ms':",
                "questions.ask", ",'text':'Why?','in_turn':true,'timeout_ms':");
        for (Map.Entry<String, String> wait : waits.entrySet()) {
            String params = look + wait.getValue() + "%d,'name':'%s'";
            assertThat(alice.ask(wait.getKey(), params.formatted(0, "short " + wait.getKey()))
                            .integer("ended_ms"))
                    .isPresent();
            assertThat(alice.ask(wait.getKey(), params.formatted(3_600_000, wait.getKey()))
                            .bool("pending"))
                    .contains(true);
        }
        alice.ask("runs.save", stream + ",'withdraw':['questions.ask']");
        assertThat(alice.ask("questions.list", QUEUE).array("questions")).isEmpty();

        String pending = stream + ",'waits':['sleep','children.join','signals.wait']";
        alice.ask("jobs.signal", job + ",'name':'stop'");
        assertThat(alice.ask("runs.watch", pending + ",'state':'idle'").texts("ready"))
                .containsExactly("signals.wait");
        alice.ask("runs.park", pending);
        alice.ask("finish", stream);
        String next = nextJob(alice, work);
        JsonMap past = alice.ask("runs.past", next);
        assertThat(Json.array(past.array("events")))
                .isEqualTo(Json.parse(("[" + event + "]").replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        List<Json> outcomes = new ArrayList<>();
        long offset = 0;
        while (offset < past.array("steps").size()) {
            JsonMap page = alice.ask("runs.read", offset == 0 ? next : next + ",'offset':" + offset);
            outcomes.addAll(page.array("outcomes"));
            offset += page.requiredInteger("count");
        }
        assertThat(outcomes)
                .containsAll(past.array("outcomes"))
                .map(outcome -> ((JsonMap) outcome).requiredText("name"))
                .contains("ask pay ↻2", "s", "short sleep")
                .doesNotContain("sleep");
        alice.ask("runs.save", next);
        assertThat(alice.ask("runs.watch", next + ",'state':'resuming'").bool("park"))
                .contains(false);
        alice.ask("runs.park", next);
        alice.ask("finish", next);
        return diverge(alice, nextJob(alice, work), work, job);
    }

    /** Restarts a job, lets it get stuck, and returns the stream of its next run. */
    private static String diverge(DescribedProgram alice, String stream, Json work, String job) throws Exception {
        assertThat(alice.ask("sleep", stream + ",'name':'try','pending':true,'until_ms':1")
                        .integer("ended_ms"))
                .contains(1L);
        alice.error(alice.begin("sleep", stream + ",'name':'try','until_ms':1"));
        alice.error(alice.begin("runs.park", stream + ",'at_once':true,'stuck':'both'"));
        alice.ask("runs.note", stream + ",'events':[{'kind':'pace','use':'','age_ms':0}]");
        alice.ask("runs.park", stream + ",'at_once':true");
        alice.ask("finish", stream);
        String paced = nextJob(alice, work);
        alice.ask("runs.park", paced + ",'stuck':'another path'");
        alice.ask("finish", paced);
        Polling.everyMillis(10)
                .await(
                        "the pause",
                        () -> alice.ask("jobs.get", job).text("stuck").isPresent());
        assertThat(alice.ask("jobs.accept_new_path", job).bool("changed")).contains(true);
        String accepted = nextJob(alice, work);
        assertThat(alice.ask("runs.past", accepted).bool("may_diverge")).contains(true);
        return accepted;
    }

    /** Lets a job fail with a step that has an undo. A program without undos cannot take it forward, and one with them ends it. */
    private static void useUndos(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'order'";
        String job = QUEUE + "," + idOf(alice.ask("jobs.submit", service + ",'attempts':1"));
        Json plain = alice.open("work", service);
        String stream = nextJob(alice, plain);
        alice.ask("undos.owe", stream + ",'name':'reserve'");
        alice.ask("steps.store", stream + ",'name':'reserve','text':''");
        alice.ask("undos.settle", stream + ",'name':'reserve'");
        alice.ask("finish", stream + ",'error':{'code':'sold-out','message':''}");
        alice.error(alice.begin("jobs.wait", job));
        assertThat(alice.ask("jobs.get", job).text("error")).contains("undo-failed");
        alice.ask("cancel", "'stream':" + plain);

        Json work = alice.open("work", service + ",'runs_undos':true");
        alice.ask("jobs.retry", job);
        String undoing = nextJob(alice, work);
        assertThat(alice.ask("runs.past", undoing).texts("undos")).containsExactly("reserve");
        alice.ask("steps.store", undoing + ",'name':'reserve ↻undo','text':''");
        alice.ask("finish", undoing);
        alice.error(alice.begin("jobs.wait", job));
        assertThat(alice.ask("jobs.get", job).text("error")).contains("sold-out");
    }

    /** Fills more than one response with few questions, since JSON needs six bytes for a control character. */
    private static void listManyQuestions(DescribedProgram alice) throws Exception {
        String service = QUEUE + ",'service':'curious'";
        Json work = alice.open("work", service);
        for (int i = 0; i < 24; i++) {
            String job = idOf(alice.ask("jobs.submit", service));
            String stream = nextJob(alice, work);
            alice.ask("questions.ask", stream + ",'name':'ask why','text':'" + "\\u0001".repeat(16_000) + "'");
            alice.ask("finish", stream);
            Polling.everyMillis(10)
                    .await(
                            "the wait",
                            () -> alice.ask("jobs.get", QUEUE + "," + job)
                                    .text("waits_for")
                                    .isPresent());
        }
        JsonMap first = alice.ask("questions.list", QUEUE);
        List<Json> page = first.array("questions");
        String last = ((JsonMap) page.get(page.size() - 1)).requiredText("job");
        alice.ask("questions.answer", QUEUE + ",'job':'" + last + "','text':'because'");
        alice.ask("finish", nextJob(alice, work));
        JsonMap rest = alice.ask("questions.list", QUEUE + ",'after':'" + first.requiredText("next") + "'");
        assertThat(page.size() + rest.array("questions").size()).isEqualTo(24);

        JsonMap oldest = (JsonMap) page.get(0);
        String again = ",'job':'" + oldest.requiredText("job") + "','question':'" + oldest.requiredText("id") + "'";
        alice.ask("questions.ask_again", QUEUE + again);
        alice.ask("finish", nextJob(alice, work));
        alice.error(alice.begin("questions.ask_again", QUEUE + ",'job':'" + last + "'"));
    }

    /** Returns the param that names the stream of a worker's next job. */
    private static String nextJob(DescribedProgram alice, Json work) throws InterruptedException {
        return "'stream':" + alice.item(work).get("stream").orElseThrow();
    }

    private static void useValues(DescribedProgram alice) throws Exception {
        String value = QUEUE + ",'name':'colour'";
        alice.ask("values.put", value + ",'data':'AA'");
        alice.error(alice.begin("values.put", value + ",'text':'red','if_version':0"));
        alice.ask("values.get", value);
        assertThat(alice.ask("values.list", QUEUE).array("values")).hasSize(1);
        assertThat(alice.ask("values.list", QUEUE + ",'after':'colour'").array("values"))
                .isEmpty();
        alice.item(alice.open("values.watch", QUEUE));
        alice.ask("values.delete", value);
    }

    private static void converse(DescribedProgram alice) throws Exception {
        String anna = QUEUE + ",'service':'support','group':'anna'";
        String terms = ",'input':'Hi','format':'plain','keep_ms':3600000,'recall_bytes':1000";
        String first = QUEUE + "," + idOf(alice.ask("jobs.submit", anna));
        alice.ask("turns.begin", first + terms + ",'keep_beginning':true,'drop_oldest':true");
        String call = ",'call':{'key':'a','tool':'pay','arguments':'{}','state':'done'}";
        alice.ask("turns.note", first + call + ",'said':{'number':1,'text':'Hello'},'recall_bytes':500");
        alice.ask("turns.note", first);
        alice.ask(
                "turns.finish",
                first + ",'messages':'["
                        + IntStream.range(0, 200_000)
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(",")) + "]'");
        String second = QUEUE + "," + idOf(alice.ask("jobs.submit", anna));
        assertThat(alice.ask("turns.begin", second + terms).array("untold")).hasSize(1);
        alice.ask("turns.finish", second);

        String next = alice.ask("conversations.turns", anna).requiredText("next");
        assertThat(alice.ask("conversations.turns", anna + ",'after':'" + next + "'")
                        .array("turns"))
                .hasSize(1);
        for (int i = 0; i < 128; i++) {
            String group = QUEUE + ",'service':'support','group':'guest " + i + "'";
            alice.ask("turns.begin", QUEUE + "," + idOf(alice.ask("jobs.submit", group)) + terms);
        }
        next = alice.ask("conversations.list", QUEUE).requiredText("next");
        assertThat(alice.ask("conversations.list", QUEUE + ",'after':'" + next + "'")
                        .array("conversations"))
                .hasSize(1);
        assertThat(alice.ask("conversations.delete", anna).bool("changed")).contains(true);
        String guest = QUEUE + ",'group':'guest 0'";
        assertThat(alice.ask("conversations.turns", guest).array("turns")).hasSize(1);
        assertThat(alice.ask("conversations.delete", guest).bool("changed")).contains(true);
    }

    private static void useInvitationStrings(DescribedProgram alice) throws Exception {
        alice.ask("strings.create", "'name':'carol'");
        alice.ask("strings.revoke", idOf(alice.ask("strings.create", ROOM + ",'name':'dave'")));
        alice.ask("strings.list", "");
    }

    private static void manageRooms(DescribedProgram alice, Endpoint bob) throws Exception {
        String room = "'room':" + alice.ask("rooms.create", "").get("room_id").orElseThrow();
        alice.ask("rooms.join", room);
        alice.ask("rooms.list", "");
        alice.ask("members.invite", room + ",'endpoint':'" + bob.nkey() + "'");
        alice.ask("rooms.allow", room + ",'members_may':'call'");
        alice.ask("members.allow", room + ",'may':'send','endpoint':'" + bob.nkey() + "'");
        alice.ask("members.list", room);
        alice.ask("members.promote", room + ",'endpoint':'" + bob.nkey() + "'");
        alice.ask("members.remove", room + ",'endpoint':'" + bob.nkey() + "'");
        alice.ask("rooms.rekey", room);
        alice.ask("rooms.delete", room);
        alice.error(alice.begin("rooms.join", "'room':'unknown'"));
    }

    /** Reports events in place of the client, which would need a broken bus for most of them. */
    private static void reportEvents(ClientListener gateway, RoomId room, Endpoint peer) {
        ChainMember member = new ChainMember(peer, MemberRole.MEMBER, Optional.empty());
        gateway.onDisconnected("test");
        gateway.onConnected("node-1");
        gateway.onMemberJoined(room, member);
        gateway.onMemberRevoked(room, member);
        gateway.onMemberRemoved(room, peer, peer);
        gateway.onRekeyDue(room);
        gateway.onFalseCheckpoint(room, Optional.of(peer));
        gateway.onLoss(new MessageLoss(room, MessageLoss.Cause.ROLLED_BACK, 1));
        gateway.onMissing(room, peer, 1);
        gateway.onRefused(new RefusedFrame(room, FrameRefusal.REPLAYED, Optional.of(peer), "test"));
        gateway.onRoomDenied(room);
        gateway.onRoomBroken(room, new UnreachableException("test"));
        gateway.onRoomLeft(room);
        gateway.onHandlerFailed(room, new IllegalStateException("test"));
    }

    private static String idOf(JsonMap value) {
        return "'id':" + value.get("id").orElseThrow();
    }
}
