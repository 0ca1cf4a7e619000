package io.unibus.client.internal.invitation;

import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.state.DocumentFolder;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.invitation.InvitationId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The records of one inviter. Each change is made under an exclusive lock, and is on disk when it returns. Thread-safe. */
final class InvitationLedger {
    /** Ends the name of a record with rights. Earlier releases then pass it over, and do not admit its joiners with all rights. */
    private static final String LIMITED = "-limited";

    private final DocumentFolder folder;
    private final Endpoint self;

    InvitationLedger(DocumentFolder folder, Endpoint self) {
        this.folder = folder;
        this.self = self;
    }

    List<InvitationRecord> all() {
        return folder.readAll().entrySet().stream()
                .flatMap(document -> parse(document.getKey(), document.getValue()).stream())
                .toList();
    }

    Optional<InvitationRecord> find(InvitationId id) {
        String name = nameOf(id);
        return folder.read(name).flatMap(content -> parse(name, content));
    }

    private String nameOf(InvitationId id) {
        return folder.read(id.value() + LIMITED).isPresent() ? id.value() + LIMITED : id.value();
    }

    private static String nameOf(InvitationRecord record) {
        return record.id().value() + (record.may().isPresent() ? LIMITED : "");
    }

    void add(InvitationRecord record) {
        folder.change(nameOf(record), before -> Optional.of(JsonWriter.object(record::writeFields)));
    }

    /** Changes a record, and returns the result; empty if there is none. */
    Optional<InvitationRecord> change(InvitationId id, UnaryOperator<InvitationRecord> change) {
        String name = nameOf(id);
        return folder.change(
                        name,
                        before -> before.flatMap(content -> parse(name, content))
                                .map(record -> JsonWriter.object(change.apply(record)::writeFields))
                                .or(() -> before))
                .flatMap(content -> parse(name, content));
    }

    void remove(InvitationId id) {
        folder.change(nameOf(id), before -> Optional.empty());
    }

    /** Returns a record of this inviter. A damaged one is as none: it admits nobody. */
    private Optional<InvitationRecord> parse(String name, byte[] content) {
        try {
            return Optional.of(InvitationRecord.fromJson(JsonObject.parse(content)))
                    .filter(record ->
                            record.inviter().equals(self) && nameOf(record).equals(name));
        } catch (IllegalArgumentException e) {
            ClientLog.warn(
                    "{0} is damaged and admits nobody ({1}): remove it, and make a new invitation",
                    folder.placeOf(name), e.getMessage());
            return Optional.empty();
        }
    }
}
