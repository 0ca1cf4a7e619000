package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.cli.call.ServiceScene;
import io.unibus.cli.gateway.DescribedGateway.Events;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.call.CallRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings({"NullAway.Init", "try"})
class HttpGatewayIT {
    @TempDir
    static Path directory;

    private static ServiceScene scene;
    private static DescribedGateway bob;

    @BeforeAll
    static void start() throws IOException {
        scene = new ServiceScene(directory);
        Path token = directory.resolve("token");
        String ready = scene.start(
                        "bob",
                        "gateway --http 127.0.0.1:0 --token-file " + token + " --state " + directory.resolve("state"))
                .inputReader(UTF_8)
                .readLine();
        assertThat(ready).matches("gateway ready http=http://127.0.0.1:\\d+");
        assertThat(Files.getPosixFilePermissions(token)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        bob = new DescribedGateway(
                ready.split("=", 2)[1], Files.readString(token).strip());
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void filesPassAsBodiesAndNeverAsPaths() throws IOException {
        String large = "x".repeat(17 << 20);
        assertThat(bob.ok("POST /rooms/team/files/large.txt", large).requiredInteger("size"))
                .isEqualTo(large.length());
        bob.ok("POST /rooms/team/files/a.json?keep_ms=600000", "{}");
        assertThat(bob.ok("GET /rooms/team/files/a.json").text("sender_name")).contains("Bob");
        try (InputStream content =
                bob.send("GET /rooms/team/files/large.txt/content", "").getInputStream()) {
            assertThat(Arrays.mismatch(content.readAllBytes(), large.getBytes(UTF_8)))
                    .isEqualTo(-1);
        }
        bob.ok("DELETE /rooms/team/files/large.txt");
        assertThat(bob.ok("GET /rooms/team/files").array("files")).hasSize(1);
        assertThat(bob.refusal("GET /rooms/team/files/large.txt/content", "")).endsWith("file-not-found");
        bob.ok("POST /rooms", "{\"subject\":\"paths\",\"queue\":true}");
        String jobs = "{\"jobs\":[{\"service\":\"a\",\"path\":\"" + directory.resolve("bob.seed") + "\"}]}";
        assertThat(bob.refusal("POST /rooms/paths/job-batches", jobs)).endsWith("invalid-params");
    }

    @Test
    void onlyAFileMayExceedTheLimitOfBodies() throws IOException {
        assertThat(bob.statusForLength("POST /rooms/team/jobs?service=a", (16 << 20) + 1))
                .contains(" 413 ");
        assertThat(bob.statusForLength("POST /rooms/team/messages", 3L << 30)).contains(" 413 ");
        assertThat(bob.statusForLength("POST /rooms/team/files/huge", (64L << 30) + 1))
                .contains(" 413 ");
    }

    @Test
    void valuesAreSharedOverHttp() throws IOException {
        assertThat(bob.ok("POST /rooms", "{\"subject\":\"shared\",\"queue\":true}")
                        .bool("flows"))
                .contains(true);
        String value = " /rooms/shared/values/a%2Fb";
        long version = bob.ok("POST" + value + "?if_version=0", "red").requiredInteger("version");
        assertThat(bob.refusal("DELETE" + value + "?if_version=0", "")).isEqualTo("409 value-changed");
        assertThat(bob.ok("GET" + value).object("value").orElseThrow().text("text"))
                .contains("red");
        assertThat(bob.ok("GET /rooms/shared/values?prefix=a&after=a").array("values"))
                .hasSize(1);
        try (Events changes = bob.events("GET /rooms/shared/value-changes?prefix=a")) {
            assertThat(changes.item().text("name")).contains("a/b");
            bob.ok("DELETE" + value + "?if_version=" + version);
            assertThat(changes.item().get("value")).isEmpty();
        }
    }

    @Test
    void flowIsRunOverHttp() throws IOException {
        bob.ok("POST /rooms", "{\"subject\":\"flows\",\"queue\":true}");
        assertThat(bob.ok("POST /rooms/flows/upgrade").bool("flows")).contains(true);
        String job = " /rooms/flows/jobs/"
                + bob.ok("POST /rooms/flows/jobs?service=a").requiredText("id");
        try (Events work = bob.events("GET /rooms/flows/work/a");
                Events output = bob.events("GET" + job + "/output")) {
            String stream = "POST /streams/" + work.item().requiredText("stream");
            bob.ok(stream + "/output", "hi");
            assertThat(output.item().text("text")).contains("hi");
            String children = "{\"children\":[{\"name\":\"c\",\"service\":\"nobody\"}]}";
            bob.ok(stream + "/children", children);
            assertThat(bob.ok(stream + "/joins/j", "{\"children\":[\"c\"],\"timeout_ms\":0}")
                            .toString())
                    .contains("deadline");
            bob.ok("POST" + job + "/signals/go", "yes");
            assertThat(bob.ok(stream + "/signal-waits/w?signal=go").object("signal"))
                    .isPresent();
            bob.ok(stream + "/finish");
            output.next("result");
        }
    }

    @Test
    void roomIsRunOverHttp() throws IOException {
        String alice = Identity.load(directory.resolve("alice.seed")).endpoint().nkey();
        bob.ok("GET /hello");
        try (Events events = bob.events("GET /events")) {
            bob.ok("POST /rooms", "{\"subject\":\"own\",\"history\":true}");
            assertThat(events.next("message").text("kind")).isPresent();
        }
        bob.ok("POST /rooms/own/join");
        bob.ok("POST /rooms/own/members", "{\"endpoint\":\"" + alice + "\",\"name\":\"Alice\"}");
        assertThat(bob.ok("GET /rooms/own/members").array("members")).hasSize(2);
        bob.ok("POST /rooms/own/rekey");
        bob.ok("DELETE /rooms/own/members/" + alice);
        assertThat(bob.ok("GET /rooms").toString()).contains("\"own\"");
        bob.ok("GET /invitations");
        bob.ok("POST /invitations/accept", "{\"from\":[\"" + alice + "\"]}");
        bob.ok("DELETE /rooms/own");
    }

    @Test
    void subscriptionResumesBetweenMessagesThatShareAPosition() throws IOException {
        List<JsonMap> seen = new ArrayList<>();
        try (Events first = bob.events("GET /rooms/team/messages")) {
            IntStream.range(0, 300)
                    .mapToObj(i -> scene.alice.publish("m" + i))
                    .toList()
                    .forEach(CompletableFuture::join);
            for (int i = 0; i < 300; i++) {
                seen.add(first.item());
            }
            assertThat(first.lastId).isEqualTo(seen.get(299).requiredText("cursor"));
        }
        int second = IntStream.range(0, 300)
                .filter(i -> seen.get(i).requiredInteger("index") == 1)
                .findFirst()
                .orElseThrow();
        String last = seen.get(second - 1).requiredText("cursor");
        try (Events again = bob.events("GET /rooms/team/messages?from=beginning", "Last-Event-ID", last)) {
            assertThat(again.item().text("text")).contains("m" + second);
        }
        try (Events past = bob.events("GET /rooms/team/history?limit=1&after=" + last)) {
            assertThat(past.item().text("text")).contains("m" + second);
            past.next("result");
        }
    }

    @Test
    void readerThatReconnectsBeforeItsFirstMessageMissesNothing() throws IOException {
        for (String route : List.of("messages", "messages?from=now", "history?from=now")) {
            String request = "GET /rooms/team/" + route;
            scene.alice.publish("earlier").join();
            String start;
            try (Events first = bob.events(request)) {
                start = first.lastId;
            }
            scene.alice.publish("meanwhile").join();

            try (Events again = bob.events(request, "Last-Event-ID", start)) {
                assertThat(again.lastId).as(route).isNotEmpty().isEqualTo(start);
                assertThat(again.item().text("text")).as(route).contains("meanwhile");
            }
        }
    }

    @Test
    void readerWhosePositionWasNotSavedYetResumesByItsId() throws IOException {
        String start;
        try (Events first = bob.events("GET /rooms/team/messages?saved=begun&from=now")) {
            start = first.lastId;
        }
        scene.alice.publish("meanwhile").join();

        assertThat(start).isNotEmpty();
        try (Events again = bob.events("GET /rooms/team/messages?saved=never-stored", "Last-Event-ID", start)) {
            assertThat(again.item().text("text")).contains("meanwhile");
        }
    }

    @Test
    void savedPositionMovesOnlyByConfirmation() throws IOException {
        try (Events first = bob.events("GET /rooms/team/messages?saved=bot&from=now")) {
            bob.ok("POST /rooms/team/messages", "a=b c+ü");
            bob.ok("POST /rooms/team/messages", "two");
            JsonMap one = first.item();
            assertThat(one.toString()).contains("\"type\":\"text/plain\",\"text\":\"a=b c+ü\"");
            first.item();
            bob.ok("POST " + first.path + "/ack?seq=" + one.requiredInteger("seq"));
            bob.ok("DELETE " + first.path);
            assertThat(first.next("error").text("code")).contains("cancelled");
        }
        try (Events again = bob.events("GET /rooms/team/messages?saved=bot")) {
            assertThat(again.item().text("text")).contains("two");
        }
    }

    @Test
    void bytesKeepTheirType() throws IOException {
        assertThat(bob.send("POST /rooms/team/messages", new byte[] {-1, 0}, "Content-Type", "image/png")
                        .getResponseCode())
                .isEqualTo(200);
        assertThat(bob.ok("GET /rooms/team/page?limit=1").toString())
                .contains("\"type\":\"image/png\",\"data\":\"_wA\"");
    }

    @Test
    void callStreamsAtOnceAndItsLateFailureIsNoSuccess() throws Exception {
        Semaphore step = new Semaphore(0);
        CompletableFuture<String> endCode = new CompletableFuture<>();
        try (var unused = scene.alice.serve("slow", call -> {
            call.send("1");
            try {
                step.acquire();
            } catch (InterruptedException e) {
                endCode.complete(catchThrowableOfType(CallException.class, () -> call.send("late"))
                        .code());
            }
            throw new CallException("broke", "it broke");
        })) {
            HttpURLConnection closed = bob.send("POST /rooms/team/calls/slow", "");
            assertThat(closed.getInputStream().read()).isEqualTo('1');
            closed.disconnect();
            assertThat(endCode).succeedsWithin(HangLimit.DURATION).isEqualTo(CallException.CANCELLED);

            InputStream failing = bob.send("POST /rooms/team/calls/slow", "").getInputStream();
            assertThat(failing.read()).isEqualTo('1');
            step.release();
            assertThatThrownBy(failing::read).hasMessageContaining("Premature EOF");
        }
    }

    @Test
    void refusalOfAServerKeepsItsStatusAndIsCompleteOnlyWithItsOwnCode() throws IOException {
        try (var unused = scene.alice.serve("refusing", call -> {
            String[] statusAndCode = call.text().split(" ", 2);
            call.send(new MessageType("text/csv;http-status=" + statusAndCode[0]), new byte[] {'a'});
            throw new CallException(statusAndCode[1], "refused");
        })) {
            String route = "POST /rooms/team/calls/refusing";
            HttpURLConnection whole = bob.send(route, "429 http-429");
            assertThat(whole.getResponseCode()).isEqualTo(429);
            assertThat(whole.getContentType()).isEqualTo("text/csv");
            assertThat(whole.getHeaderField("Unibus-Error")).isEqualTo("http-429");
            assertThat(whole.getErrorStream()).hasContent("a");

            HttpURLConnection truncated = bob.send(route, "401 failed", "Connection", "close");
            assertThat(truncated.getResponseCode()).isEqualTo(403);
            assertThatThrownBy(truncated.getErrorStream()::readAllBytes).hasMessageContaining("Premature EOF");
            assertThat(bob.send(route, "307 http-307").getResponseCode()).isEqualTo(502);
        }
    }

    @Test
    void writtenPartsFreeTheirSpaceAndOneBeyondTheHeapIsRefused() throws IOException {
        String part = "x".repeat(2 << 20);
        try (var unused =
                        scene.alice.serve("large", call -> IntStream.range(0, 5).forEach(i -> call.send(part)));
                var unusedToo = scene.alice.serve("largest", call -> call.send(part.repeat(8)));
                InputStream parts = bob.send("POST /rooms/team/calls/large", "").getInputStream()) {
            assertThat(parts.transferTo(OutputStream.nullOutputStream())).isEqualTo(5L * part.length());
            assertThat(bob.refusal("POST /rooms/team/requests/largest", "")).endsWith("too-large");
        }
    }

    @Test
    void callIsServedOverHttp() throws Exception {
        try (Events presence = bob.events("GET /rooms/team/presence");
                Events service = bob.events("GET /rooms/team/serve/ask?concurrency=2")) {
            var reply = scene.alice.requestAsync(CallRequest.to("ask").text("why?"));
            String call = "/streams/" + service.item().requiredText("stream");
            assertThat(service.next("part").text("text")).contains("why?");
            service.next("end");
            bob.ok("POST " + call + "/send", "be");
            bob.ok("POST " + call + "/finish", "cause");
            assertThat(reply.get().text()).isEqualTo("because");
            presence.item();
            assertThat(bob.ok("GET /rooms/team/present").array("instances")).isNotEmpty();

            var refused = scene.alice.requestAsync(CallRequest.to("ask"));
            bob.ok("POST /streams/" + service.item().requiredText("stream") + "/finish?error=tired", "not now");
            assertThatThrownBy(refused::get).hasMessageContaining("not now");
        }
    }

    @Test
    void halfCloseAtFinishIsNoError() throws Exception {
        try (Events service = bob.events("GET /rooms/team/serve/early")) {
            var reply = scene.alice.requestAsync(CallRequest.to("early"));
            String finish = "POST /streams/" + service.item().requiredText("stream") + "/finish";
            assertThat(bob.refusal(finish + "?half_close=true&error=tired", "")).isEqualTo("400 invalid-params");
            bob.ok(finish + "?half_close=true", "done");
            bob.ok(finish + "?half_close=false");
            assertThat(reply.get().text()).isEqualTo("done");
        }
    }

    @Test
    void callGoesBothWays() throws IOException {
        try (var unused = scene.alice.serve("echo", call -> call.forEach(part -> call.send(part.text())));
                Events call = bob.events("POST /rooms/team/calls/echo?two_way=true")) {
            bob.ok("POST " + call.path + "/send", "ping");
            assertThat(call.item().text("text")).contains("ping");
            bob.ok("POST " + call.path + "/finish");
            call.next("result");
            assertThat(bob.ok("POST /rooms/team/requests/echo", "whole").text("text"))
                    .contains("whole");
        }
    }

    @Test
    void queueIsUsedOverHttp() throws IOException {
        bob.ok("POST /rooms", "{\"subject\":\"queue\",\"queue\":true}");
        String job = "/rooms/queue/jobs/"
                + bob.ok("POST /rooms/queue/jobs?service=build&priority=-1&header=a:b&backoff_ms=3600000", "42")
                        .requiredText("id");
        try (Events worker = bob.events("GET /rooms/queue/work/build?rate_starts=9&rate_period_ms=1&confirms_end")) {
            String first = "/streams/" + worker.item().requiredText("stream");
            bob.ok("POST " + first + "/progress", "{\"text\":\"half\"}");
            bob.ok("POST " + first + "/steps/a%2Fb", "stored");
            assertThat(bob.ok("POST " + first + "/sleeps/nap?duration_ms=0").bool("asleep"))
                    .contains(false);
            bob.ok("POST " + first + "/finish?retry_after_ms=1", "later");
            String second = "/streams/" + worker.item().requiredText("stream");
            assertThat(bob.ok("GET " + second + "/steps/a%2Fb")).asString().contains("stored");
            assertThat(bob.refusal("GET " + first + "/steps/a", "")).isEqualTo("404 unknown-stream");
            bob.ok("POST " + second + "/finish?error=bad&permanent", "never");
            assertThat(bob.refusal("GET " + job + "/result", "")).isEqualTo("502 bad");
        }
        assertThat(bob.ok("GET /rooms/queue/jobs?phases=failed,done").array("jobs"))
                .containsExactly(bob.ok("GET " + job));
        assertThat(bob.ok("GET " + job + "/content").text("text")).contains("42");
        assertThat(bob.refusal("POST /rooms/queue/job-batches", "{\"jobs\":[{\"service\":\"a\"},{}]}"))
                .isEqualTo("400 invalid-params");
        assertThat(bob.ok("GET /rooms/queue/job-stats").array("services")).hasSize(2);
        JsonMap schedule = bob.ok("POST /rooms/queue/schedules/daily?service=a&cron=0+9+*+*+*");
        assertThat(bob.ok("GET /rooms/queue/schedules").array("schedules")).containsExactly(schedule);
        assertThat(bob.ok("DELETE /rooms/queue/schedules/daily").bool("changed"))
                .contains(true);
    }

    @Test
    void pagesOfASearchHaveEachJobOnceAndCanBeRepeated() throws IOException {
        bob.ok("POST /rooms", "{\"subject\":\"paged\",\"queue\":true}");
        for (int i = 0; i < 4; i++) {
            bob.ok("POST /rooms/paged/jobs?service=mail");
        }
        String search = "GET /rooms/paged/job-search";
        String after = "";
        for (Json job : bob.ok(search).array("jobs")) {
            JsonMap page = bob.ok(search + "?limit=1" + after);

            assertThat(page.array("jobs")).containsExactly(job);
            assertThat(bob.ok(search + "?limit=1" + after)).isEqualTo(page);
            after = "&after=" + page.requiredText("next");
        }
        assertThat(bob.ok(search + "?limit=1" + after).array("jobs")).isEmpty();
    }

    @Test
    void jobsAreLabelledFoundAndPausedOverHttp() throws IOException {
        bob.ok("POST /rooms", "{\"subject\":\"shop\",\"queue\":true}");
        String submit = "POST /rooms/shop/jobs?service=mail&tenant=acme&tag=order=4711&tag=to:a,b=c&group=g";
        String search = "GET /rooms/shop/job-search?tag=order=4711&since=2020-01-01T00:00:00Z";
        JsonMap first = bob.ok(submit + "&debounce_ms=600000");
        String job =
                "/rooms/shop/jobs/" + bob.ok(submit + "&debounce_ms=600000").requiredText("id");

        assertThat(first.object("tags"))
                .contains(Json.object().with("order", "4711").with("to", "a,b=c"));
        assertThat(bob.ok(search + "&phases=delayed,cancelled").array("jobs")).hasSize(2);
        assertThat(bob.ok(search + "&error=replaced").array("jobs"))
                .map(found -> ((JsonMap) found).text("id"))
                .containsExactly(first.text("id"));
        for (String change : List.of(
                "/rooms/shop/services/mail/pause",
                job + "/run-now",
                "/rooms/shop/services/mail/resume",
                job + "/cancel?force")) {
            assertThat(bob.ok("POST " + change).bool("changed")).as(change).contains(true);
        }
        for (String mistake : List.of("&tag=order=1", "&tag=plain", "&debounce_ms=1&delay_ms=1", "&if_busy=drop")) {
            assertThat(bob.refusal(submit + mistake, "")).as(mistake).isEqualTo("400 invalid-params");
        }
    }

    @Test
    void jobIsWorkedOverHttp() throws IOException {
        bob.ok("POST /rooms", "{\"subject\":\"builds\",\"queue\":true}");
        try (Events worker = bob.events("GET /rooms/builds/work/build")) {
            String id = bob.ok("POST /rooms/builds/jobs?service=build", "42").requiredText("id");
            JsonMap job = worker.item();
            assertThat(job.text("text")).contains("42");
            bob.ok("POST /streams/" + job.requiredText("stream") + "/finish", "green");
            assertThat(bob.ok("GET /rooms/builds/jobs/" + id + "/result").text("text"))
                    .contains("green");
            assertThat(bob.ok("GET /rooms/builds/jobs/" + id).text("state")).contains("done");
            assertThat(bob.ok("GET /rooms/builds/jobs?phases=done").array("jobs"))
                    .hasSize(1);
        }
    }

    @Test
    void refusalsHaveCodesAndStatuses() throws IOException {
        assertThat(bob.refusal("GET /rooms", "", "Authorization", "Bearer x")).isEqualTo("401 unauthorized");
        assertThat(bob.refusal("GET /nothing", "")).isEqualTo("404 not-found");
        assertThat(bob.refusal("PUT /rooms", "")).isEqualTo("405 method-not-allowed");
        assertThat(bob.refusal("POST /rooms", "{")).isEqualTo("400 invalid-params");
        assertThat(bob.refusal("GET /rooms/team/serve/x?alow=me", "")).isEqualTo("400 invalid-params");
        assertThat(bob.refusal("GET /rooms/team/page?limit=many", "")).isEqualTo("400 invalid-params");
        assertThat(bob.refusal("GET /rooms/none/messages", "")).isEqualTo("404 room-not-found");
        assertThat(bob.refusal("POST /streams/old/ack?seq=1", "")).isEqualTo("404 unknown-stream");
        assertThat(bob.refusal("POST /rooms/team/calls/nobody", "")).isEqualTo("503 no-worker");
    }

    @Test
    void addressAndTokenFileAreChecked() throws IOException {
        Path file = directory.resolve("saved");
        assertThat(scene.run("bob", "gateway --http 0.0.0.0:0 --token-file " + file)
                        .err())
                .contains("not a loopback address");
        assertThat(file).doesNotExist();
        Files.writeString(file, "\ufeff\"0123456789abcdef\"\r\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThatThrownBy(() -> TokenFile.open(file)).hasMessageContaining("chmod 600");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(TokenFile.open(file)).isNotNull();
        Files.writeString(file, "0123456789abcdef", UTF_16);
        assertThatThrownBy(() -> TokenFile.open(file)).hasMessageEndingWith("save it as UTF-8");
        Files.writeString(file, "short");
        assertThatThrownBy(() -> TokenFile.open(file))
                .hasMessageContaining("16 to")
                .hasMessageNotContaining("short");
    }
}
