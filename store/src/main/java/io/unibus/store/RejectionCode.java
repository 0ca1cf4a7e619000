package io.unibus.store;

/** The reasons for which a request is refused. The codes are part of the HTTP contract and never change. */
public enum RejectionCode {
    ROOM_NOT_FOUND("room-not-found", Kind.NOT_FOUND),
    MEMBER_NOT_FOUND("member-not-found", Kind.NOT_FOUND),
    KEY_NOT_FOUND("key-not-found", Kind.NOT_FOUND),
    USER_NOT_FOUND("user-not-found", Kind.NOT_FOUND),
    NODE_NOT_FOUND("node-not-found", Kind.NOT_FOUND),
    ROOM_DELETED("room-deleted", Kind.NOT_FOUND),
    CALLER_UNKNOWN("user-unknown", Kind.FORBIDDEN),
    CALLER_REVOKED("user-revoked", Kind.FORBIDDEN),
    OWNER_ONLY("owner-only", Kind.FORBIDDEN),
    RIGHT_MISSING("right-missing", Kind.FORBIDDEN),
    ADMIN_ONLY("admin-only", Kind.FORBIDDEN),
    NODE_ALIVE("node-alive", Kind.CONFLICT),
    SUBJECT_TAKEN("subject-taken", Kind.CONFLICT),
    ROOM_EXISTS("room-exists", Kind.CONFLICT),
    MEMBER_EXISTS("member-exists", Kind.CONFLICT),
    ROOM_FULL("room-full", Kind.CONFLICT),
    EPOCH_CONFLICT("epoch-conflict", Kind.CONFLICT),
    CHAIN_CONFLICT("chain-conflict", Kind.CONFLICT),
    HISTORY_FULL("history-full", Kind.CONFLICT),
    USER_LIMIT("user-limit", Kind.CONFLICT),
    ROOM_WITHOUT_HISTORY("room-without-history", Kind.CONFLICT),
    ROOM_NOT_QUEUE("room-not-a-queue", Kind.CONFLICT),
    CHECKPOINT_NOT_FOUND("checkpoint-not-found", Kind.NOT_FOUND),
    CHECKPOINT_STALE("checkpoint-stale", Kind.CONFLICT),
    UPLOAD_DROPPED("upload-dropped", Kind.CONFLICT),
    FILE_NOT_FOUND("file-not-found", Kind.NOT_FOUND),
    FILE_SENDER_ONLY("file-sender-only", Kind.FORBIDDEN),
    FILE_CONFLICT("file-conflict", Kind.CONFLICT),
    FILE_INCOMPLETE("file-incomplete", Kind.CONFLICT),
    FILE_LOST("file-lost", Kind.CONFLICT),
    FILES_FULL("files-full", Kind.CONFLICT),
    NODES_OUTDATED("nodes-outdated", Kind.CONFLICT),
    REKEY_REQUIRED("rekey-required", Kind.CONFLICT),
    ROOM_NOT_ENCRYPTED("room-not-encrypted", Kind.CONFLICT),
    LAST_OWNER("last-owner", Kind.CONFLICT),
    USER_EXISTS("user-exists", Kind.CONFLICT),
    HANDLE_TAKEN("handle-taken", Kind.CONFLICT),
    USER_REVOKED("user-revoked", Kind.CONFLICT),
    LAST_ADMIN("last-admin", Kind.CONFLICT),
    KEYS_DO_NOT_COVER_MEMBERS("keys-do-not-cover-members", Kind.INVALID),
    LINK_DOES_NOT_MATCH("link-does-not-match", Kind.INVALID),
    INVITATION_UNKNOWN("invitation-unknown", Kind.NOT_FOUND),
    INVITATION_FOR_USERS("invitation-for-users", Kind.FORBIDDEN),
    INVITATION_FOR_GUESTS("invitation-for-guests", Kind.FORBIDDEN),
    INVITATION_EXISTS("invitation-exists", Kind.CONFLICT),
    INVITATION_EXPIRED("invitation-expired", Kind.CONFLICT),
    INVITATION_USED("invitation-used", Kind.CONFLICT),
    INVITATION_REVOKED("invitation-revoked", Kind.CONFLICT),
    INVITATION_VOID("invitation-void", Kind.CONFLICT),
    TOO_MANY_REQUESTS("too-many-requests", Kind.TOO_FAST),
    TOO_MANY_CHANGES("too-many-changes", Kind.TOO_FAST);

    /** The kind of a reason, which decides the HTTP status. */
    public enum Kind {
        /** The requested thing does not exist, or the caller may not know that it does. */
        NOT_FOUND,
        /** The caller may not do this. */
        FORBIDDEN,
        /** The request does not fit the present state; it may fit another. */
        CONFLICT,
        /** The parts of the request contradict each other or the room's rules. */
        INVALID,
        /** The caller has asked too often, and may ask again later. */
        TOO_FAST
    }

    private final String code;
    private final Kind kind;

    RejectionCode(String code, Kind kind) {
        this.code = code;
        this.kind = kind;
    }

    public String code() {
        return code;
    }

    public Kind kind() {
        return kind;
    }
}
