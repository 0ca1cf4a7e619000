/** The client library of unibus. A program on the module path needs only {@code requires io.unibus.client}. */
@SuppressWarnings("requires-automatic") // jnats has no module descriptor
module io.unibus.client {
    requires transitive io.unibus.protocol;
    requires io.nats.jnats;
    requires jdk.httpserver; // serves the metrics of a worker
    requires jdk.security.auth;
    requires jdk.unsupported; // a replay creates a stored error without its constructor
    requires org.bouncycastle.lts.prov;
    requires static com.google.errorprone.annotations;

    exports io.unibus.client;
    exports io.unibus.client.call;
    exports io.unibus.client.file;
    exports io.unibus.client.invitation;
    exports io.unibus.client.job;
    exports io.unibus.client.join;
    exports io.unibus.client.reading;

    // It creates the class of a connection by its name.
    opens io.unibus.client.internal.bus to
            io.nats.jnats;
}
