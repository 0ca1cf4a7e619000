package io.unibus.client.internal.send;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.Receipt;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.HistoryStorage;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.Epoch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The sending side of a lane with history. Sends one frame at a time, which preserves their order. The receipt of a frame is
 * the frame itself, received with its position. If it is not received, or the key may have changed before it was stored, a
 * {@link FrameLookup} decides. A frame that is missing is sent again with the same id, of which the history stores only one.
 * Thread-safe; receipts are completed, and nodes asked, without its lock.
 */
public final class HistorySender implements FrameSource {
    /** The time after which a sent frame that was not received is looked up in the history. */
    static final Duration RECEIPT_LIMIT = Duration.ofSeconds(1);

    /** The time of a round trip above which a frame may have reached the server only during it. */
    private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(100);

    /** The number of times that a shared history may lack a frame before the client leaves its node, which may be frozen. */
    static final int MAX_ABSENCES = 5;

    private static final String NO_SPACE =
            "there is no space for the history (delete rooms with history, or ask the node's operator"
                    + " to raise --shared-history-max-bytes or --user-max-history-bytes;"
                    + " if the node's disk is the limit, delete stored files or enlarge the disk)";

    private enum State {
        /** It has no frame. It must find the end of the history before it seals one. */
        LOCATING,
        /** It has no frame, and has just found the end of the history. */
        LOCATED,
        /** It has no frame. */
        IDLE,
        AWAITING_RECEIPT,
        /** Its frame is not in the history. */
        RESENDING,
        /** Its messages need a frame with another id. */
        RESEALING,
        CLOSED
    }

    private final FrameMaker maker;
    private final RoomCodec codec;
    private final HistoryPages pages;
    private final SendPermit permit;
    private final FrameSender sender;
    private final ClientRuntime runtime;
    private final SerialTask inquiry;

    private State state = State.IDLE;
    private HistoryWatch watch = new HistoryWatch();

    /** All frames that were sent with the id of the outstanding one, which is the last. */
    private List<OutgoingFrame> copies = List.of();

    private long sentAfter;
    private long sentAt;
    private OptionalLong arrivedAt = OptionalLong.empty();
    private int lateAnswers;
    private int absences;
    private boolean isTimed;

    /** True once the server is known to have received the outstanding frame. */
    private boolean isUploaded;

    /** @param onFailure receives a failure that must end the room */
    public HistorySender(
            FrameMaker maker,
            RoomCodec codec,
            HistoryPages pages,
            SendPermit permit,
            FrameSender sender,
            ClientRuntime runtime,
            Consumer<Throwable> onFailure) {
        this.maker = maker;
        this.codec = codec;
        this.pages = pages;
        this.permit = permit;
        this.sender = sender;
        this.runtime = runtime;
        this.inquiry = new SerialTask(
                runtime, ClientRuntime.Work.REQUESTS, ClientFailures.despiteRefusals(this::inquire), onFailure);
    }

    @Override
    public Optional<BusLink> link() {
        return switch (state()) {
            case IDLE, LOCATED -> maker.hasWaiting() ? permit.link() : Optional.empty();
            case RESENDING, RESEALING -> permit.link();
            case LOCATING, AWAITING_RECEIPT, CLOSED -> Optional.empty();
        };
    }

    private synchronized State state() {
        return state;
    }

    @Override
    public Optional<OutgoingFrame> nextFrame() {
        State before;
        List<OutgoingFrame> sent;
        synchronized (this) {
            if (state == State.IDLE || state == State.LOCATED) {
                OptionalLong end = watch.certainEnd();
                end = end.isEmpty() && state == State.LOCATED ? watch.locatedEnd() : end;
                state = end.isPresent() ? State.IDLE : State.LOCATING;
                sentAfter = end.orElse(0);
            }
            before = state;
            sent = copies;
        }
        if (before == State.LOCATING) {
            inquiry.request();
        }
        Optional<OutgoingFrame> frame = switch (before) {
            case IDLE -> maker.next();
            case RESENDING -> renewed(last(sent));
            case RESEALING -> maker.remake(last(sent), true);
            case LOCATING, LOCATED, AWAITING_RECEIPT, CLOSED -> Optional.empty();
        };
        return recordSending(before, frame);
    }

    /** Returns the frame, or a new one with its id when the key has changed, or it is so old that it may be taken for a replay. */
    private Optional<OutgoingFrame> renewed(OutgoingFrame frame) {
        return !codec.detectsDuplicates() || frame.isRepeatable() ? Optional.of(frame) : maker.remake(frame, false);
    }

    /** Returns the frame that was made in a state, unless that has ended meanwhile. */
    private Optional<OutgoingFrame> recordSending(State before, Optional<OutgoingFrame> made) {
        synchronized (this) {
            if (state == before && made.isPresent()) {
                List<OutgoingFrame> all = new ArrayList<>(before == State.RESENDING ? copies : List.of());
                all.remove(made.get());
                all.add(made.get());
                copies = List.copyOf(all);
                state = State.AWAITING_RECEIPT;
                sentAt = runtime.nanoTime();
                isUploaded = false;
                arrivedAt = OptionalLong.empty();
                watchTime(RECEIPT_LIMIT);
                return made;
            }
            if (state == before && (before == State.RESENDING || before == State.RESEALING)) {
                state = State.IDLE; // sealing has failed, and the receipts say so
                copies = List.of();
            }
        }
        if (before == State.IDLE) { // the room was closed
            made.ifPresent(frame -> frame.fail(new ClientClosedException("room " + frame.room() + " was closed")));
        }
        return Optional.empty();
    }

    private static OutgoingFrame last(List<OutgoingFrame> frames) {
        return frames.get(frames.size() - 1);
    }

    private void watchTime(Duration delay) {
        if (!isTimed) {
            isTimed = true;
            runtime.schedule(delay, this::checkTime);
        }
    }

    private void checkTime() {
        synchronized (this) {
            isTimed = false;
            Duration left = RECEIPT_LIMIT.minusNanos(runtime.nanoTime() - sentAt);
            if (state != State.AWAITING_RECEIPT) {
                return;
            }
            if (left.compareTo(Duration.ZERO) > 0) {
                watchTime(left);
                return;
            }
        }
        inquiry.request();
    }

    @Override
    public void arrived(BusMessage message) {
        Epoch claimed = codec.claimedEpoch(message.bytes());
        Epoch sealing = codec.epoch();
        List<OutgoingFrame> sent;
        boolean isCertain;
        synchronized (this) {
            sent = copies;
            boolean isOwn = !sent.isEmpty()
                    && sent.get(0).id().equals(message.id())
                    && sent.stream().anyMatch(copy -> copy.hasBytes(message.bytes()));
            Epoch own = sent.isEmpty() ? sealing : sent.get(0).epoch();
            watch.arrived(message.position(), !isOwn && claimed.compareTo(own) > 0);
            if (!isOwn) {
                return;
            }
            arrivedAt = OptionalLong.of(message.position());
            isCertain = watch.doubtful() <= sentAfter;
            state = state == State.RESENDING ? State.AWAITING_RECEIPT : state;
        }
        if (isCertain) {
            settle(sent, frame -> frame.complete(new Receipt(OptionalLong.of(message.position()))));
        } else {
            inquiry.request();
        }
    }

    /** {@inheritDoc} After it, the history may be another, and a receipt may have been missed. */
    @Override
    public void disconnected() {
        synchronized (this) {
            watch = new HistoryWatch();
            state = state == State.RESENDING ? State.AWAITING_RECEIPT : state;
            absences = 0;
            if (state == State.AWAITING_RECEIPT) {
                watchTime(RECEIPT_LIMIT);
            }
        }
    }

    /** {@inheritDoc} Looks at once for a frame that was sent before. */
    @Override
    public void granted() {
        synchronized (this) {
            if (state != State.AWAITING_RECEIPT && state != State.RESENDING) {
                return;
            }
            state = State.AWAITING_RECEIPT;
        }
        inquiry.request();
    }

    /** Ends the outstanding frame if it still has the id of these copies. */
    private void settle(List<OutgoingFrame> sent, Consumer<OutgoingFrame> outcome) {
        synchronized (this) {
            if (copies.isEmpty() || !copies.get(0).id().equals(sent.get(0).id())) {
                return;
            }
            state = State.IDLE;
            copies = List.of();
            lateAnswers = 0;
            absences = 0;
        }
        sender.sendAndThen(this, () -> outcome.accept(last(sent)));
    }

    private void inquire() {
        State before;
        List<OutgoingFrame> sent;
        long after;
        synchronized (this) {
            before = state;
            sent = copies;
            after = sentAfter;
        }
        if (before == State.LOCATING) {
            locate();
        } else if (before == State.AWAITING_RECEIPT && needsLookup(sent)) {
            act(sent, new FrameLookup(pages, codec, sent, runtime::nanoTime).find(after));
        }
    }

    /**
     * Waits for what is on its way on the link, and returns whether the frame must be looked up now. Otherwise a slow network
     * would carry it again and again. After a slow upload the time for the receipt begins anew, and the next call waits for the
     * receipt's download.
     */
    private boolean needsLookup(List<OutgoingFrame> sent) {
        synchronized (this) {
            if (arrivedAt.isPresent()) {
                return true;
            }
        }
        long begin = runtime.nanoTime();
        boolean wasSlow = permit.link().filter(BusLink::flush).isPresent()
                && runtime.nanoTime() - begin > SLOW_ROUND_TRIP.toNanos();
        synchronized (this) {
            if (state != State.AWAITING_RECEIPT || !copies.equals(sent)) {
                return false;
            }
            if (!wasSlow || isUploaded) {
                return true;
            }
            isUploaded = true;
            sentAt = runtime.nanoTime();
            watchTime(RECEIPT_LIMIT);
            return false;
        }
    }

    /** Finds the end of the history and then confirms the chain, so that no frame up to there is of an unknown epoch. */
    private void locate() {
        Runnable onConfirmed = readEnd();
        permit.confirmChain();
        onConfirmed.run();
    }

    @Override
    public Runnable locateAhead() {
        try {
            return readEnd();
        } catch (ClientException e) { // the first frame asks again
            return () -> {};
        }
    }

    /** Returns the action that adopts the end of the history. */
    private Runnable readEnd() {
        HistoryWatch asked;
        long doubtful;
        synchronized (this) {
            asked = watch;
            doubtful = asked.doubtful();
        }
        long last = pages.range().last();
        return () -> {
            synchronized (this) {
                asked.located(last, doubtful);
                state = state == State.LOCATING ? State.LOCATED : state;
            }
            sender.wake(this);
        };
    }

    private void act(List<OutgoingFrame> sent, FrameLookup.Finding finding) {
        OptionalLong seen;
        synchronized (this) {
            seen = finding instanceof FrameLookup.Finding.Expired ? arrivedAt : OptionalLong.empty();
            if (finding instanceof FrameLookup.Finding.HistoryShorter
                    && lateAnswers++ < HistoryPages.MAX_LATE_ANSWERS) {
                throw new UnreachableException("the node does not know the end of the history yet");
            }
        }
        if (finding instanceof FrameLookup.Finding.Accepted accepted) {
            settle(sent, frame -> frame.complete(new Receipt(OptionalLong.of(accepted.position()))));
        } else if (seen.isPresent()) {
            settle(sent, frame -> frame.complete(new Receipt(seen)));
        } else if (finding instanceof FrameLookup.Finding.Absent absent) {
            actOnAbsence(sent, absent.storage());
        } else if (finding instanceof FrameLookup.Finding.IdSpent) {
            sendAgain(sent, State.RESEALING);
        } else {
            String why = finding instanceof FrameLookup.Finding.Expired
                    ? "the part of the history that would have it has expired"
                    : "the history went back";
            settle(sent, frame -> frame.failAsUnknown(why, new IOException("no receipt")));
        }
    }

    private void actOnAbsence(List<OutgoingFrame> sent, HistoryStorage storage) {
        if (storage == HistoryStorage.SHARED_AND_FULL) { // another node may have taken a copy, and still store it
            settle(sent, frame -> frame.failAsUnknown(NO_SPACE, new IOException("no receipt")));
            return;
        }
        if (storage == HistoryStorage.SHARED && countAbsence() % MAX_ABSENCES == 0) {
            permit.link().ifPresent(BusLink::close);
        }
        sendAgain(sent, State.RESENDING);
    }

    private synchronized int countAbsence() {
        return ++absences;
    }

    /** Sends the outstanding frame again. A key that has changed unnoticed may be the reason why it is not accepted. */
    private void sendAgain(List<OutgoingFrame> sent, State next) {
        permit.confirmChain();
        synchronized (this) {
            if (state != State.AWAITING_RECEIPT || !copies.equals(sent)) {
                return;
            }
            state = next;
        }
        sender.wake(this);
    }

    @Override
    public boolean isConfirmedByServer() {
        return false;
    }

    @Override
    public void close(ClientException reason) {
        List<OutgoingFrame> left;
        synchronized (this) {
            state = State.CLOSED;
            left = copies;
            copies = List.of();
        }
        if (!left.isEmpty()) {
            last(left).failAsUnknown("the room was closed before the receipt came", reason);
        }
    }
}
