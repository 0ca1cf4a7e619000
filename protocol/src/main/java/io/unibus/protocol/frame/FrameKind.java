package io.unibus.protocol.frame;

/** The kind of a frame's content. A receiver refuses another kind than it expects like a frame of a newer version. */
public enum FrameKind {
    /** Messages of a member to the room. */
    MESSAGES(1),
    /** Announcements of an instance, which never travel on the room's subject. */
    ANNOUNCEMENTS(2);

    private final byte code;

    FrameKind(int code) {
        this.code = (byte) code;
    }

    /** Returns the byte that encodes the kind. */
    byte code() {
        return code;
    }
}
