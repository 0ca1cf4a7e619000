package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.CallRequest;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.FileUpload;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.gateway.port.RemotePort;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a guest whose client ignores its limits, on a node whose bus enforces nothing. */
final class EvilRightsIT {
    private static final Polling POLL = Polling.everyMillis(20);
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), 8 << 20);

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    private final UnibusClient alice = connect();
    private final UnibusClient guest = connect();

    @BeforeAll
    static void start(@TempDir Path data) {
        node = TestNode.start(data.resolve("data"), Map.of(NodeOption.BUS_AUTH, "off"));
    }

    @AfterEach
    void disconnect() {
        guest.close();
        alice.close();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    @Threat("offer a service without `serve`")
    void guestGetsNoneOfAHundredCalls() {
        BusRoom room = alice.createRoom();
        BusRoom evil = admitChanged(room, "call");
        evil.serve("db", call -> call.reply("guest"));
        assertThat(evil.request("db", "").text()).isEqualTo("guest");
        room.serve("db", call -> call.reply("alice"));
        awaitGuestIn(room);

        assertThat(IntStream.range(0, 100)
                        .mapToObj(i -> room.request("db", "password").text()))
                .containsOnly("alice");
        assertThatThrownBy(() -> room.request(CallRequest.to("db").from(guest.endpoint())))
                .hasFieldOrPropertyWithValue("code", CallException.NO_WORKER);
    }

    @Test
    @Threat("expose a port without `serve`")
    void guestGetsNoConnection(@TempDir Path state) {
        BusRoom room = alice.createRoom();
        admitChanged(room, "call").serve("tcp/db", call -> {});
        awaitGuestIn(room);

        assertThatThrownBy(() -> RemotePort.find(room, "db", List.of(), state, line -> {}))
                .hasMessageContaining("nobody answers for db");
    }

    @Test
    @Threat("call a service without `call`")
    void workerRefusesTheGuest() {
        BusRoom room = alice.createRoom();
        BusRoom evil = admitChanged(room, "call:search");
        room.serve("deploy", call -> call.reply("ran"));

        assertThatThrownBy(() -> evil.request("deploy", ""))
                .hasFieldOrPropertyWithValue("code", CallException.NOT_ALLOWED)
                .hasMessageContaining(guest.endpoint() + " lacks the right call:deploy");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Threat("send a message without `send`")
    void readersRefuseTheGuestsMessages(boolean hasHistory) {
        BusRoom room = alice.createRoom(
                Optional.empty(), hasHistory ? RoomPolicy.DEFAULT.withHistory(KEPT) : RoomPolicy.DEFAULT);
        BusRoom evil = admitChanged(room, "call");
        List<String> heard = new CopyOnWriteArrayList<>();
        room.subscribe(message -> heard.add(message.text()));

        assertThat(evil.publish("forged")).succeedsWithin(HangLimit.DURATION);
        POLL.await("the refusal", () -> room.refusals().containsKey(FrameRefusal.NOT_ALLOWED));
        assertThat(heard).isEmpty();
        if (hasHistory) {
            assertThat(room.publish("true")).succeedsWithin(HangLimit.DURATION);
            List<String> past = new CopyOnWriteArrayList<>();
            room.subscribe(From.beginning(), message -> past.add(message.text()));
            POLL.await("the history", () -> past.contains("true"));
            assertThat(past).containsExactly("true");
        }
    }

    /** A node always checks uploads, so here only the reader knows of the limit. */
    @Test
    @Threat("send a file without `send`")
    void readersRefuseTheGuestsFiles() {
        BusRoom room = alice.createRoom();
        String id = admit(room, "send")
                .files()
                .put(FileUpload.of("forged", new byte[1]))
                .id();
        assertThat(room.files().list()).hasSize(1);
        ChangedClient.assume(room, guest.endpoint(), MemberRights.READ);

        assertThat(room.files().list()).isEmpty();
        assertThatThrownBy(() -> room.files().open(id)).hasMessageContaining("lacked the right send");
    }

    @Test
    @Threat("take or answer a job without `serve`")
    void guestsResultDoesNotCount() {
        BusRoom room = alice.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(KEPT));
        JobQueue evil = admitChanged(room, "read,call").jobs();
        JobHandle job = room.jobs().submit(JobRequest.to("build"));
        evil.work(ServiceOffer.named("build"), taken -> taken.reply("guest"));
        assertThat(evil.find(job.id()).orElseThrow().await(HangLimit.DURATION).text())
                .as("its own belief")
                .isEqualTo("guest");

        assertThat(room.jobs().list(Set.of(JobPhase.WAITING), 9)).hasSize(1);
        room.jobs().work(ServiceOffer.named("build"), taken -> taken.reply("alice"));
        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("alice");
    }

    @Test
    @Threat("submit a job or a schedule without `call`")
    void guestsJobsDoNotCount() {
        BusRoom room = alice.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(KEPT));
        JobQueue evil = admitChanged(room, "read,call:test").jobs();
        evil.submit(JobRequest.to("deploy"));
        evil.schedule("nightly", "0 0 * * *", ZoneOffset.UTC, JobRequest.to("deploy"));
        String permitted = evil.submit(JobRequest.to("test")).id();

        assertThat(room.jobs().list()).map(JobInfo::id).containsExactly(permitted);
        assertThat(room.jobs().schedules()).isEmpty();
    }

    @Test
    void honestSubmitterStoresLargeJobsAndFailsAtOnceAtOthers() {
        BusRoom room = alice.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(KEPT));
        JobQueue jobs = admit(room, "read,call:test").jobs();
        assertThatThrownBy(() -> jobs.submit(JobRequest.to("deploy"))).hasMessageContaining("right call:deploy");
        assertThatThrownBy(() -> jobs.work(ServiceOffer.named("test"), job -> {}))
                .hasMessageContaining("right serve:test");

        List<JobHandle> submitted = Stream.of(800_000, 800_000, 2_000_000)
                .map(size -> jobs.submit(JobRequest.to("test").text("x".repeat(size))))
                .toList();
        room.jobs()
                .work(
                        ServiceOffer.named("test"),
                        job -> job.reply("" + job.text().length()));
        assertThat(submitted)
                .map(job -> job.await(HangLimit.DURATION).text())
                .containsExactly("800000", "800000", "2000000");
    }

    @Test
    void formerWorkerCannotDeleteAResult() {
        BusRoom room = alice.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(KEPT));
        BusRoom theirs = admit(room, "read,serve");
        ServiceHandle worker = theirs.jobs().work("large", job -> job.reply("x".repeat(1_000_000)));
        JobResult result = room.jobs().submit(JobRequest.to("large")).await(HangLimit.DURATION);
        worker.close();
        String file = theirs.files().listAll().get(0).id();

        room.allow(guest.endpoint(), MemberRights.READ);
        POLL.await(
                "the loss of the right",
                () -> !theirs.rights().of(guest.endpoint()).mayServeAny());

        assertThatThrownBy(() -> theirs.files().delete(file)).hasMessageContaining("right serve:large");
        ChangedClient.assume(theirs, guest.endpoint(), MemberRights.ALL);
        assertThatThrownBy(() -> theirs.files().delete(file)).hasMessageContaining("right call or serve");
        assertThat(result.text()).hasSize(1_000_000);
    }

    private void awaitGuestIn(BusRoom room) {
        POLL.await(
                "the guest's announcement",
                () -> room.present().stream()
                        .anyMatch(instance -> instance.endpoint().equals(guest.endpoint())));
    }

    private BusRoom admit(BusRoom room, String rights) {
        room.invite(guest.endpoint(), Optional.empty(), MemberRights.parse(rights));
        return guest.room(room.id());
    }

    private BusRoom admitChanged(BusRoom room, String rights) {
        BusRoom changed = admit(room, rights);
        ChangedClient.assume(changed, guest.endpoint(), MemberRights.ALL);
        return changed;
    }

    private static UnibusClient connect() {
        return UnibusClient.builder(node.http())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect();
    }
}
