package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.FakeRoutes;
import io.unibus.client.QueueReplay;
import io.unibus.client.QueueScene;
import io.unibus.client.RefusedFrame;
import io.unibus.client.SeededRandom;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.Threat;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.HttpQueueStorage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerSnapshot;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.CheckpointCodec;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a simulated node and Carol, a dishonest member, can do to a queue. */
public final class EvilQueueTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final QueueRecord.Submit FORGED = new QueueRecord.Submit(
            new JobTerms("work", 30_000, 1, 0, "", ""),
            0,
            0,
            1,
            Map.of(),
            new QueueContent(MessageType.TEXT, new byte[0]));

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final SimulatedRoom room = scene.room;
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;
    private final QueueReplay replay = new QueueReplay(room, alice.identity);
    private final ChainState firstChain = room.control().chain().orElseThrow();
    private final SeededRandom random = new SeededRandom(99);

    @AfterEach
    void close() {
        scene.close();
    }

    private FrameSealer carolAs(SimulatedPeer claimed) {
        return replay.keyOf(Epoch.FIRST).newSealer(claimed.endpoint(), carol.identity::sign, random);
    }

    private static FrameMessage batchOf(SimulatedPeer claimed, QueueRecord... records) {
        return QueueBatch.encode(
                new WriterId(claimed.endpoint(), 1),
                1,
                QueueCut.FIRST,
                Stream.of(records).map(QueueRecordCodec::encode).toList());
    }

    private byte[] frameOf(SimulatedPeer claimed, QueueRecord... records) {
        return carolAs(claimed)
                .seal(List.of(batchOf(claimed, records)), world.time.instant(), firstChain)
                .array();
    }

    private void append(byte[] frame) {
        world.node.bus().store(room, "planted-" + room.history().last(), frame);
        world.time.pass(MOMENT);
    }

    private StoredFrame lastFrame() {
        return room.history().entries().get((int) room.history().last() - 1).frame();
    }

    /** Returns a state for the end of the log that has nothing but these records, as if Alice had written them. */
    private LedgerSnapshot madeUp(QueueRecord... records) {
        QueueLedger ledger = replay.emptyLedger();
        while (ledger.state().position() < room.history().last() - 1) {
            ledger.apply(new byte[0], Optional.empty());
        }
        QueueBatch batch = QueueBatch.decode(
                batchOf(alice, records),
                alice.endpoint(),
                firstChain.head().number(),
                world.time.instant().toEpochMilli());
        return ledger.apply(lastFrame().bytes(), Optional.of(batch)).cut().orElseThrow();
    }

    private void upload(LedgerSnapshot cut, SimulatedPeer claimed) {
        byte[] sealed = CheckpointCodec.seal(cut.state(), carolAs(claimed), world.time.instant(), firstChain);
        new HttpQueueStorage(
                        world.node.http(claimed.endpoint(), claimed.network, claimed.process()),
                        room.id(),
                        claimed.process())
                .store(cut.manifest(), sealed);
    }

    @Test
    @Threat("read a job, a step, a result or a checkpoint")
    void nodeStoresNoClearText() {
        scene.work(bob, job -> job.reply(job.step("secret", job::text)));
        scene.submit(JOB.text("secret").header("secret", "secret")).await(MOMENT);
        scene.submit(JobRequest.to("secret").key("secret").group("secret"));
        scene.trim();

        assertThat(scene.storage.stored())
                .isNotEmpty()
                .noneMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains("secret"));
    }

    @Test
    @Threat({"change a job, or forge one in another's name", "store a frame again, to have its job run twice"})
    void changedForgedAndRepeatedFramesAddNoJob() {
        JobHandle job = scene.submit(JOB);
        byte[] genuine = lastFrame().bytes();
        scene.work(bob, Duration.ZERO);
        job.await(MOMENT);
        byte[] changed = genuine.clone();
        changed[FrameHeader.BYTES] ^= 1;
        List.of(changed, frameOf(alice, FORGED), genuine).forEach(this::append);

        assertThat(scene.runs).containsExactly("bob 1");
        assertThat(bob.refusals)
                .extracting(RefusedFrame::reason)
                .contains(FrameRefusal.DOES_NOT_OPEN, FrameRefusal.SIGNATURE_WRONG);
    }

    @Test
    @Threat("cancel another's job, or end another's attempt with a result")
    void memberCannotEndTheJobOfOthers() {
        JobHandle job = scene.submit(JOB.text("genuine"));
        scene.work(bob, MINUTE);
        BinaryId id = BinaryId.parse(job.id());
        append(frameOf(carol, new QueueRecord.Cancel(id), new QueueRecord.Done(id, 1, FORGED.content())));

        assertThat(job.await(LONG).text()).isEqualTo("genuine");
    }

    @Test
    @Threat("evict a living worker, and take and answer its job")
    void resultOfAStolenJobNamesItsAuthor() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, MINUTE);
        BinaryId id = BinaryId.parse(job.id());
        long lastBatch = replay.batchOf(
                        room.history().entries().get((int) room.history().last() - 1))
                .number();
        append(frameOf(
                carol,
                new QueueRecord.Evict(id, 1, lastBatch),
                new QueueRecord.Take("work", 1, Set.of(), 0, 0),
                new QueueRecord.Done(id, 2, FORGED.content())));

        assertThat(job.await(MOMENT).worker()).isEqualTo(carol.endpoint());
    }

    @Test
    void trimmedLogWithoutAReadableCheckpointNamesItsCause() {
        scene.submit(JOB);
        alice.process().pause();
        upload(madeUp(new QueueRecord.Sweep()), alice);
        scene.storage.trim(0);

        assertThatThrownBy(() -> scene.jobs(bob).list()).hasMessageContaining("none of its checkpoints opens");
        assertThatThrownBy(() -> scene.jobs(bob).submit(JOB)).hasMessageContaining("Restore a snapshot");
    }

    @Test
    @Threat("upload a false checkpoint")
    void falseCheckpointIsReportedAndReplacedAndAMisledReaderRecovers() {
        JobHandle job = scene.submit(JOB.text("genuine"));
        alice.process().pause();
        upload(madeUp(new QueueRecord.Sweep()), carol);
        // Or Bob could upload his misled state before Alice's repair, and be reported too.
        bob.network.refusalOfChanges = Optional.of(FakeRoutes.Answer.problem(503, "store-unavailable"));
        scene.work(bob, Duration.ZERO);
        assertThat(scene.jobs(bob).list()).isEmpty();
        alice.process().resume();

        assertThat(job.await(MINUTE).text()).isEqualTo("genuine");
        bob.network.refusalOfChanges = Optional.empty();
        world.time.pass(MINUTE);
        assertThat(alice.falseCheckpoints).containsExactly(Optional.of(carol.endpoint()));
        assertThat(bob.falseCheckpoints).containsOnly(Optional.of(carol.endpoint()));
        SimulatedPeer dave = scene.started(world.invite(room, "dave"));
        assertThat(scene.jobs(dave).stats().services().get(0).doneTotal()).isEqualTo(1);
        assertThat(dave.falseCheckpoints).isEmpty();
    }

    @Test
    @Threat("upload a false checkpoint")
    void idleReaderRepairsWhenAMisledOneWrites() {
        JobHandle job = scene.submit(JOB);
        upload(madeUp(new QueueRecord.Sweep()), carol);
        scene.jobs(bob).unschedule("none");
        world.time.pass(MOMENT);

        assertThat(alice.falseCheckpoints).containsExactly(Optional.of(carol.endpoint()));
        assertThat(scene.jobs(bob).list()).extracting(JobInfo::id).containsExactly(job.id());
    }

    @Test
    @Threat("trim the log up to a false checkpoint")
    void readerThatHasTheRightStateRepairsATrimmedLog() {
        JobHandle job = scene.submit(JOB);
        var unused = job.result();
        alice.process().pause();
        upload(madeUp(new QueueRecord.Sweep()), carol);
        scene.storage.trim(0);
        assertThat(scene.jobs(bob).list()).isEmpty();
        bob.stop();
        alice.process().resume();
        world.time.pass(MINUTE);

        assertThat(alice.falseCheckpoints).containsExactly(Optional.of(carol.endpoint()));
        assertThat(scene.jobs(scene.started(bob)).find(job.id()).orElseThrow().request())
                .isEmpty();
    }

    @Test
    @Threat("invent a job in a checkpoint")
    void inventedJobReachesNoHandler() {
        scene.submit(JOB);
        alice.kill();
        upload(madeUp(FORGED, new QueueRecord.Sweep()), carol);
        scene.work(bob, Duration.ZERO);

        assertThat(scene.runs).isEmpty();
        assertThat(scene.jobs(bob).list()).extracting(JobInfo::error).containsExactly(Optional.of("content-missing"));
        assertBobWasToldOfMissingContent();
    }

    @Test
    @Threat("change a checkpoint, or forge one in another's name")
    void checkpointWithoutItsSignatureIsPassedAndAccusesNobody() {
        JobHandle job = scene.submit(JOB);
        upload(madeUp(new QueueRecord.Sweep()), alice);

        assertThat(scene.jobs(bob).list()).extracting(JobInfo::id).containsExactly(job.id());
        world.time.pass(MOMENT);
        assertThat(bob.falseCheckpoints).containsExactly(Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Threat("withhold a pinned frame, or show another in its place")
    void jobWithoutItsFrameFailsAloneAndCanBeRetried(boolean swaps) {
        JobHandle job = scene.submit(JOB.text("genuine"));
        long position = lastFrame().position();
        JobHandle other = scene.submit(JOB.text("other"));
        StoredFrame swapped = new StoredFrame(
                position, lastFrame().storedAt(), "", lastFrame().bytes());
        scene.trim();
        scene.storage.shown =
                frame -> frame.position() == position ? Optional.of(swapped).filter(any -> swaps) : Optional.of(frame);
        scene.work(bob, Duration.ZERO);

        assertFails("content-missing", job);
        assertThat(other.await(MOMENT).text()).isEqualTo("other");
        assertBobWasToldOfMissingContent();
        scene.storage.shown = Optional::of;
        assertThat(job.retry()).isTrue();
        assertThat(job.await(MOMENT).text()).isEqualTo("genuine");
    }

    private void assertBobWasToldOfMissingContent() {
        assertThat(bob.faults).isNotEmpty().allMatch(fault -> fault.contains("does not show the signed record"));
        bob.faults.clear();
    }

    @Test
    @Threat({"write to a queue after a removal", "read new jobs after a removal"})
    void removedMemberLosesItsJobAndCannotWrite() {
        JobHandle held = scene.submit(JOB);
        scene.work(carol, LONG);
        scene.work(bob, Duration.ZERO);
        world.remove(room, carol);
        world.time.pass(MOMENT);
        append(frameOf(carol, FORGED));

        assertThat(held.await(MINUTE).worker()).isEqualTo(bob.endpoint());
        assertThat(scene.runs).containsExactly("carol 1", "carol cancelled", "bob 2");
        scene.submit(JobRequest.to("other"));
        Epoch epoch = room.header(lastFrame().bytes()).orElseThrow().epoch();
        assertThat(room.control().key(epoch, carol.endpoint())).isEmpty();
    }

    @Test
    @Threat("backdate a signal to before a time-out")
    void backdatedSignalCountsUntilTheTimeOutIsStored() {
        alice.in(room).upgrade();
        SignalWait wait =
                SignalWait.named("approve").allow(List.of(carol.endpoint())).timeout(Duration.ofSeconds(20));
        JobHandler handler = job -> job.reply(job.waitForSignal(wait).isPresent() ? "heard" : "late");
        JobHandle job = scene.submit(JOB);
        scene.work(bob, handler);
        bob.stop();
        ChainState upgraded = room.control().chain().orElseThrow();
        byte[] early = replay.keyOf(upgraded.epoch())
                .newSealer(carol.endpoint(), carol.identity::sign, random)
                .seal(
                        List.of(batchOf(
                                carol, new QueueRecord.Signal(BinaryId.parse(job.id()), "approve", FORGED.content()))),
                        world.time.instant(),
                        upgraded)
                .array();
        world.time.pass(Duration.ofSeconds(40));

        append(early);
        scene.work(alice, handler);

        assertThat(job.await(MOMENT).text()).isEqualTo("heard");
    }

    @Test
    @Threat("invent an approval or a value in a checkpoint")
    void inventedSignalAndValueAreNotBelieved() {
        alice.in(room).upgrade();
        JobHandle job = scene.submit(JOB.attempts(1));
        alice.stop();
        QueueLedger ledger = replay.emptyLedger();
        room.history()
                .entries()
                .forEach(entry -> ledger.apply(entry.frame().bytes(), Optional.of(replay.batchOf(entry))));
        QueueRecord[] records = {
            new QueueRecord.Signal(BinaryId.parse(job.id()), "approve", FORGED.content()),
            new QueueRecord.Value("name", Optional.empty(), Optional.of(FORGED.content())),
            new QueueRecord.Sweep()
        };
        append(frameOf(carol, records));
        QueueBatch signed =
                replay.batchOf(room.history().entries().get((int) room.history().last() - 1));
        QueueBatch claimed = new QueueBatch(
                new WriterId(alice.endpoint(), 1),
                1,
                signed.cut(),
                ledger.state().link(),
                signed.time(),
                signed.records(),
                signed.ids());
        upload(ledger.apply(lastFrame().bytes(), Optional.of(claimed)).cut().orElseThrow(), carol);

        scene.work(bob, parent -> parent.waitForSignal("approve"));

        QueueScene.assertFails("content-missing", scene.jobs(bob).find(job.id()).orElseThrow());
        assertThatThrownBy(() -> scene.jobs(bob).values().get("name")).hasMessageContaining("does not show the value");
    }
}
