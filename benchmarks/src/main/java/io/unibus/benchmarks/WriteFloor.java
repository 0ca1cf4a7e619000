package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.JetStreamWriter;
import io.unibus.store.kv.KvBucket;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.TaskTimer;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The least time in which a cluster can answer a change: a bare Undertow that only makes the writes of the change, to a
 * bucket whose entries are republished to a client of each server. It parses, checks and remembers nothing. The creator
 * closes it.
 */
final class WriteFloor implements AutoCloseable {
    private static final int BYTES = 256;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final AtomicLong number = new AtomicLong();
    private final Connection connection;
    private final FloorBucket bucket;
    private final BucketWriter writer;
    private final Undertow undertow = Undertow.builder()
            .addHttpListener(0, "127.0.0.1")
            .setIoThreads(2)
            .setHandler(exchange ->
                    exchange.getRequestReceiver().receiveFullBytes((read, body) -> read.dispatch(this::answer)))
            .build();

    private record FloorBucket(String bucketName) implements KvBucket {
        @Override
        public String republishSubject(String key) {
            return "floor." + key;
        }
    }

    private WriteFloor(Connection connection, FloorBucket bucket) {
        this.connection = connection;
        this.bucket = bucket;
        this.writer = new JetStreamWriter(() -> connection, TaskTimer.on(timer), System::nanoTime, LIMIT);
    }

    /**
     * Creates the bucket, led by the server that leads the rooms, and starts to listen.
     *
     * @param connections one to each server; the first makes the writes
     */
    static WriteFloor start(List<Connection> connections)
            throws IOException, JetStreamApiException, InterruptedException {
        Connection first = connections.get(0);
        FloorBucket bucket = new FloorBucket(ColocatedBucket.create(
                first, "floor", name -> Bucket.configuration(new FloorBucket(name), connections.size())));
        connections.forEach(each -> each.createDispatcher(entry -> {}).subscribe(bucket.republishSubject(">")));
        WriteFloor floor = new WriteFloor(first, bucket);
        floor.undertow.start();
        return floor;
    }

    /** Returns the URL. A POST to {@code /3/2} writes a batch of three entries, and then one of two. */
    URI url() {
        var address = (InetSocketAddress) undertow.getListenerInfo().get(0).getAddress();
        return URI.create("http://127.0.0.1:" + address.getPort());
    }

    private void answer(HttpServerExchange exchange) {
        for (String size : exchange.getRelativePath().substring(1).split("/", -1)) {
            List<BatchPut> batch = Stream.generate(() ->
                            new BatchPut("written-" + number.incrementAndGet(), new byte[BYTES], Precondition.ABSENT))
                    .limit(Integer.parseInt(size))
                    .toList();
            if (BucketWriter.await(writer.putAll(bucket, batch), LIMIT).isEmpty()) {
                throw new IllegalStateException("a write to " + bucket.bucketName() + " was refused");
            }
        }
        exchange.setStatusCode(201).getResponseSender().send("x".repeat(BYTES));
    }

    @Override
    public void close() throws IOException, JetStreamApiException {
        undertow.stop();
        timer.shutdownNow();
        connection.jetStreamManagement().deleteStream(bucket.stream());
    }
}
