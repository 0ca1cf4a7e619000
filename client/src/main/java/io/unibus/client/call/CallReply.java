package io.unibus.client.call;

import io.unibus.protocol.frame.MessageType;

/** The whole reply to a request. Immutable. */
public final class CallReply {
    private final InstanceInfo worker;
    private final CallPart body;

    public CallReply(InstanceInfo worker, CallPart body) {
        this.worker = worker;
        this.body = body;
    }

    /** Returns the instance that has answered. */
    public InstanceInfo worker() {
        return worker;
    }

    /** Returns the type of the reply's first part. */
    public MessageType type() {
        return body.type();
    }

    /** Returns a copy of its bytes. */
    public byte[] bytes() {
        return body.bytes();
    }

    /** Returns its bytes decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return body.text();
    }

    /** Returns the worker, and never the content. */
    @Override
    public String toString() {
        return "CallReply[" + worker.endpoint() + "]";
    }
}
