package io.unibus.node.audit;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Looks up the names of the users and rooms of one page of the audit log. Gives up when the store fails, or after a
 * second, since the lines matter most when there is no quorum. Not thread-safe.
 */
public final class AuditNames {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final Store store;
    private final LongSupplier nanoTime;
    private final Map<String, String> handles = new TreeMap<>();
    private final Map<String, String> subjects = new TreeMap<>();
    private long nanosLeft = LIMIT.toNanos();

    public AuditNames(Store store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
    }

    /** Returns the endpoint of the user with this handle, if the text is one. */
    public Optional<String> endpointOf(String handle) {
        return ask(() -> store.usersNamed(new Handle(handle)).stream().findFirst())
                .map(user -> user.endpoint().nkey());
    }

    /** Looks up the names that these lines need, those of the first lines first. */
    public void lookUp(List<AuditReader.Line> lines) {
        Set<String> asked = new HashSet<>();
        for (AuditReader.Line line : lines) {
            lookUp(line.fields(), "by", asked, this::handleOf, handles);
            lookUp(line.fields(), "endpoint", asked, this::handleOf, handles);
            lookUp(line.fields(), "room", asked, this::subjectOf, subjects);
        }
    }

    private void lookUp(
            JsonObject line,
            String field,
            Set<String> asked,
            Function<String, Optional<String>> nameOf,
            Map<String, String> names) {
        ask(() -> line.string(field).filter(asked::add))
                .ifPresent(id -> ask(() -> nameOf.apply(id)).ifPresent(name -> names.put(id, name)));
    }

    private Optional<String> handleOf(String endpoint) {
        return store.findUser(Endpoint.parse(endpoint))
                .map(user -> user.handle().value());
    }

    private Optional<String> subjectOf(String room) {
        return store.findRoom(new RoomId(room))
                .map(state -> state.room().subject().value());
    }

    private <T> Optional<T> ask(Supplier<Optional<T>> question) {
        if (nanosLeft <= 0) {
            return Optional.empty();
        }
        long begin = nanoTime.getAsLong();
        try {
            return question.get();
        } catch (MalformedException e) { // such as "by":"host"
            return Optional.empty();
        } catch (StoreException e) {
            nanosLeft = 0;
            return Optional.empty();
        } finally {
            nanosLeft -= nanoTime.getAsLong() - begin;
        }
    }

    /** Writes the names that were found: handles by endpoint, and subjects by room. */
    public void writeFields(JsonWriter json) {
        json.object("handles", fields -> handles.forEach(fields::field));
        json.object("subjects", fields -> subjects.forEach(fields::field));
    }
}
