package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** The limits that {@code hello} states, and what one program has in use of them. Thread-safe. */
public final class GatewayLimits {
    static final int REQUESTS = 4096;
    static final long REQUEST_BYTES = 32L << 20;
    static final int STREAMS = 1024;
    static final int FOLLOWS = 1024;
    static final int WAITING_CALLS = 32_768;
    static final long WAITING_BYTES = 32L << 20;
    static final int WAITING_RESULTS = 16_384;
    static final int WINDOW_ITEMS = 256;
    static final int WINDOW_BYTES = 1 << 20;

    /** The size of a wait for a result, or of a follow, beyond which it counts as any other request, whose bytes are limited. */
    static final int RESULT_WAIT_BYTES = 1024;

    /** The size of the items that wait behind the windows of all streams together. */
    private static final long BACKLOG_BYTES = 64L << 20;

    private static final int STAGES = 16_384;

    /** Bounds the memory of uploads and saves. Each ends by itself, so the others can wait. */
    private static final int TRANSFERS = 8;

    /** Bounds the memory of the streams of files, which last as long as their programs like. */
    private static final int READS = 64;

    /** The size of the large steps that all programs together are being answered. Each takes five times its size in the heap. */
    private static final int LARGE_ANSWER_BYTES = 16 << 20;

    private final AtomicLong backlogBytes = new AtomicLong();
    private final Semaphore resultWaits = new Semaphore(WAITING_RESULTS);
    private final Semaphore follows = new Semaphore(FOLLOWS);
    private final Semaphore stages = new Semaphore(STAGES);
    private final Semaphore transfers = new Semaphore(TRANSFERS, true);
    private final Semaphore reads = new Semaphore(READS);
    private final PartBudget parts;
    private final HeapShare heap;
    private final Semaphore largeAnswers;

    @GuardedBy("this")
    private int requests;

    @GuardedBy("this")
    private long requestBytes;

    @GuardedBy("this")
    private int streams;

    @GuardedBy("this")
    private int waitingCalls;

    @GuardedBy("this")
    private long waitingBytes;

    GatewayLimits() {
        this(
                new PartBudget(),
                new HeapShare(Runtime.getRuntime().maxMemory() / 5),
                new Semaphore(LARGE_ANSWER_BYTES, true));
    }

    private GatewayLimits(PartBudget parts, HeapShare heap, Semaphore largeAnswers) {
        this.parts = parts;
        this.heap = heap;
        this.largeAnswers = largeAnswers;
    }

    /** Returns the limits of a further program in the same heap. */
    GatewayLimits forProgram() {
        return new GatewayLimits(parts.forProgram(), heap.another(), largeAnswers);
    }

    public static JsonMap toJson() {
        return Json.object()
                .with("line_bytes", Content.LINE_BYTES)
                .with("requests", REQUESTS)
                .with("request_bytes", REQUEST_BYTES)
                .with("streams", STREAMS)
                .with("waiting_calls", WAITING_CALLS)
                .with("waiting_bytes", WAITING_BYTES)
                .with("waiting_results", WAITING_RESULTS)
                .with("window_items", WINDOW_ITEMS)
                .with("window_bytes", WINDOW_BYTES);
    }

    /**
     * Counts a request, and returns the action that stops counting it, to be run once.
     *
     * @throws GatewayException {@code overloaded}
     */
    synchronized Runnable admit(int bytes, boolean isStream) {
        if (requests >= REQUESTS || requestBytes + bytes > REQUEST_BYTES || (isStream && streams >= STREAMS)) {
            throw new GatewayException(
                    "overloaded",
                    "the gateway has " + requests + " open requests of " + requestBytes + " bytes, " + streams
                            + " of them streams, and takes no more: wait for answers, and try again");
        }
        count(1, bytes, isStream);
        return () -> count(-1, bytes, isStream);
    }

    /** Refuses a large request while other programs fill the heap. */
    void requireHeap(int bytes) {
        if (bytes > RESULT_WAIT_BYTES && !heap.fits(bytes)) {
            throw new GatewayException(
                    "overloaded",
                    "other programs fill the memory of this gateway: try again, or give it a larger heap");
        }
    }

    private synchronized void count(int sign, int bytes, boolean isStream) {
        requests += sign;
        heap.add((long) sign * bytes);
        requestBytes += (long) sign * bytes;
        streams += isStream ? sign : 0;
    }

    /** Counts a call with {@code wait} like {@link #admit}, but apart, so that such calls keep no other request out. */
    synchronized Runnable admitWaiting(int bytes) {
        if (waitingCalls >= WAITING_CALLS || waitingBytes + bytes > WAITING_BYTES) {
            throw new GatewayException(
                    "overloaded",
                    "the gateway has " + waitingCalls + " waiting calls of " + waitingBytes
                            + " bytes, and takes no more: wait for answers, or submit jobs");
        }
        countWaiting(1, bytes);
        return () -> countWaiting(-1, bytes);
    }

    private synchronized void countWaiting(int sign, int bytes) {
        waitingCalls += sign;
        heap.add((long) sign * bytes);
        waitingBytes += (long) sign * bytes;
    }

    /** Counts a wait for the result of a job like {@link #admit}, but apart, so that such waits keep no other request out. */
    Runnable admitResultWait() {
        return take(
                resultWaits,
                "the gateway waits for " + WAITING_RESULTS
                        + " results, and takes no more: wait for the others in turns");
    }

    /** Counts a stream of output or of values like {@link #admit}, but apart, so that such streams keep no other request out. */
    Runnable admitFollow() {
        return take(
                follows, "the gateway has " + FOLLOWS + " streams of output or values, and takes no more: close some");
    }

    Runnable admitStage() {
        return take(
                stages, "the gateway has " + STAGES + " staged files, and takes no more: cancel those that were used");
    }

    public Runnable admitRead() {
        return take(reads, READS + " files are being read as streams: close some, or save them to paths");
    }

    /** Waits for the turn of an upload or a save, and returns the action that ends it. */
    public Runnable awaitTransfer() throws InterruptedException {
        transfers.acquire();
        return transfers::release;
    }

    /** Waits for the turn of an answer with a large step, and returns the action that ends it. */
    public Runnable awaitLargeAnswer(long bytes) throws InterruptedException {
        int share = (int) Math.min(bytes, LARGE_ANSWER_BYTES);
        largeAnswers.acquire(share);
        return () -> largeAnswers.release(share);
    }

    private static Runnable take(Semaphore places, String refusal) {
        if (!places.tryAcquire()) {
            throw new GatewayException("overloaded", refusal);
        }
        return places::release;
    }

    public PartBudget parts() {
        return parts;
    }

    void addBacklog(long bytes) {
        backlogBytes.addAndGet(bytes);
        heap.add(bytes);
    }

    boolean isBacklogFull() {
        return backlogBytes.get() > BACKLOG_BYTES || !heap.fits(0);
    }
}
