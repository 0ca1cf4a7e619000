package io.unibus.client.job;

/** The server of a worker's metrics for Prometheus. It ends with its queue. Thread-safe. Only the library implements this interface. */
public interface MetricsServer extends AutoCloseable {
    /** Returns {@code HOST:PORT}, with the port that it has got. */
    String address();

    /** Stops serving, and frees the port. */
    @Override
    void close();
}
