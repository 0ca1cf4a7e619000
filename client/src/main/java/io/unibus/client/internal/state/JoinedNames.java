package io.unibus.client.internal.state;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.MemberName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps the name with which an identity has joined the bus, for the rooms that it creates. Asking a node each time would let that
 * node choose a name that the creator signs unseen. Thread-safe.
 */
public final class JoinedNames {
    private final DocumentFolder folder;

    JoinedNames(DocumentFolder folder) {
        this.folder = folder;
    }

    /** Returns the names in a state directory. */
    public static JoinedNames in(Path directory, StateLocks locks) {
        return new JoinedNames(new FileFolder(directory.resolve("names"), ".txt", locks));
    }

    /** Keeps only the first name, since programs use later invitations unseen. */
    public void save(Endpoint self, Handle handle) {
        folder.change(
                self.nkey(),
                before -> before.or(() -> Optional.of(handle.value().getBytes(StandardCharsets.UTF_8))));
    }

    /** Returns empty if the identity has not joined here, or if its handle is too long for a member's name. */
    public Optional<MemberName> find(Endpoint self) {
        try {
            return folder.read(self.nkey()).map(name -> MemberName.of(new String(name, StandardCharsets.UTF_8)));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }
}
