package io.unibus.client.internal.file;

import io.unibus.client.ProblemException;
import io.unibus.protocol.internal.file.FileId;

/** The failures of files that the client finds itself. */
final class FileProblems {

    static final String DAMAGED = "file-damaged";
    static final String UNREADABLE = "file-unreadable";
    static final String NOT_FOUND = "file-not-found";

    private FileProblems() {}

    static ProblemException changed() {
        return new ProblemException(
                409,
                "file-changed",
                "The source changed while it was read, so no file was stored. Send it again when it is finished.");
    }

    static ProblemException damaged(FileId id, String why) {
        return new ProblemException(
                409,
                DAMAGED,
                "File " + id + " is not what its sender has signed: " + why
                        + ". Have it sent again, and tell the node's operator.");
    }

    static ProblemException unreadable(FileId id) {
        return new ProblemException(
                403,
                UNREADABLE,
                "File " + id + " is sealed under a key from before you joined the room. Have it sent again.");
    }

    static ProblemException forbidden(FileId id) {
        return new ProblemException(
                403,
                UNREADABLE,
                "File " + id + " is refused, since its sender lacked the right send. An owner can delete it.");
    }

    static ProblemException notFound() {
        return new ProblemException(
                404,
                NOT_FOUND,
                "The room has no complete file with this name or id. It may have expired; `unibus file list` shows the others.");
    }

    static ProblemException ambiguous() {
        return new ProblemException(
                409,
                "file-ambiguous",
                "Several members have sent a file with this name. Give an id from `unibus file list`.");
    }

    static ProblemException mayBeSuperseded(FileId unopened) {
        return new ProblemException(
                409,
                "file-ambiguous",
                "The sender of this name has since sent file " + unopened
                        + ", which does not open, and may be a newer version. Have it sent again, or give an id from `unibus file list`.");
    }
}
