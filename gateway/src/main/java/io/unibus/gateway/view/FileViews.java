package io.unibus.gateway.view;

import io.unibus.client.CallException;
import io.unibus.client.file.FileNotice;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobContent;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/** The JSON of files. */
public final class FileViews {

    private FileViews() {}

    public static JsonMap file(StoredFile file) {
        JsonMap json = notice(new FileNotice(file.id(), file.name(), file.type(), file.size()))
                .with("kind", JsonViews.word(file.kind()))
                .with("sender", file.sender().nkey())
                .with("sent_at", file.sentAt().toString());
        JsonMap named = file.senderName()
                .map(name -> json.with("sender_name", name.value()))
                .orElse(json);
        return file.expiresAt()
                .map(time -> named.with("expires_at", time.toString()))
                .orElse(named);
    }

    public static JsonMap notice(FileNotice file) {
        return Json.object()
                .with("id", file.id())
                .with("name", file.name())
                .with("type", file.type().value())
                .with("size", file.size());
    }

    /** Returns the fields that stand for a content that is a stored file; empty for any other. */
    public static Optional<JsonMap> reference(JobContent content) {
        return content.fileId()
                .map(id -> Json.object()
                        .with("type", content.type().value())
                        .with("file", Json.object().with("id", id).with("size", content.size())));
    }

    /** Returns a content or its reference. A program that knows no references would take one for an empty content, so it gets an error. */
    public static JsonMap content(JobContent content, boolean takesFiles) {
        if (content.fileId().isPresent() && !takesFiles) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the content is the stored file " + content.fileId().get() + ": give takes_files");
        }
        return reference(content).orElseGet(() -> new Content(content.type(), content.bytes()).toJson());
    }

    /** Returns the failure of a local file in words. Java gives only the path for the usual ones. */
    public static String explain(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "there is no file or directory " + failure.getMessage() + ": check the path";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return failure.getMessage() + " exists, and is not replaced: remove it, or name another target";
        }
        return failure instanceof AccessDeniedException
                ? "this user may not use " + failure.getMessage() + ": check its permissions"
                : String.valueOf(failure.getMessage());
    }
}
