package io.unibus.benchmarks;

import io.nats.client.Connection;
import java.io.Closeable;
import java.net.URI;
import java.nio.file.Path;

/** A single node or a cluster that is measured through one node. The creator closes it. */
interface RunningBus extends Closeable {
    /** Returns the URL of the node's control plane. */
    URI url();

    /** Returns the URL of the node's bus for clients. */
    URI bus();

    /** Returns the node's data directory. */
    Path data();

    /** Returns the time from the start of the launcher until all nodes were ready. */
    double millisUntilReady();

    /** Connects to the account of the buckets. The caller closes the connection. */
    Connection connectToBuckets() throws Exception;
}
