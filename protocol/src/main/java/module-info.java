/** The identifiers, records and signed formats that peers and nodes of unibus share. */
@SuppressWarnings({"requires-automatic", "module"}) // structured-fields has no descriptor; the client is built later
module io.unibus.protocol {
    requires com.fasterxml.jackson.core;
    requires org.bouncycastle.lts.prov;
    requires structured.fields;
    requires static transitive org.jspecify;

    exports io.unibus.protocol;
    exports io.unibus.protocol.chain;
    exports io.unibus.protocol.frame;
    exports io.unibus.protocol.invitation;
    exports io.unibus.protocol.message;
    exports io.unibus.protocol.internal.disk to
            io.unibus.client;
    exports io.unibus.protocol.internal.file to
            io.unibus.client;
    exports io.unibus.protocol.internal.queue to
            io.unibus.client;
    exports io.unibus.protocol.internal.text to
            io.unibus.client;
    exports io.unibus.protocol.internal.time to
            io.unibus.client;
    exports io.unibus.protocol.digest to
            io.unibus.client;
}
