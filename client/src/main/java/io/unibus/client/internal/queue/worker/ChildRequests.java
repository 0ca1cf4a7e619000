package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.digest.Sha256Digest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notices when a run asks for something else under the name of a child. The digest of a request is a note of its spawn, and the child's
 * worker repeats it with the result. A child without that note is compared by its service alone. Thread-safe.
 */
final class ChildRequests {
    private static final Set<String> TRACE_HEADERS = Set.of("traceparent", "tracestate", "baggage");

    /** The digests of a request without and with its headers, which a hook may change in each run. Neither covers its options. */
    record Digests(BinaryId content, BinaryId whole) {
        /** Returns the digest that shows how another request differs. */
        BinaryId against(Digests other) {
            return content.equals(other.content) ? whole : content;
        }

        void putInto(Map<BinaryId, String> names, String name) {
            names.put(content, name);
            names.put(whole, name);
        }
    }

    /**
     * The note of a spawn.
     *
     * @param run the token of the run that has spawned the child; 0 in a note of 0.5.0
     */
    record SpawnNote(Digests digests, long run) {
        static SpawnNote of(RecordNote note) {
            BinaryInput in = note.read();
            return new SpawnNote(new Digests(in.id(), in.id()), in.isAtEnd() ? 0 : in.number());
        }

        RecordNote toNote() {
            return new RecordNote(
                    new BinaryOutput().id(digests.content()).id(digests.whole()).number(run));
        }
    }

    private final QueueLog log;
    private final AttemptWaits waits;
    private final NoteCache notes;
    private final OnceWarnings warnings;

    /** The children for which this run has another content, by the digest of their first one. */
    private final Map<BinaryId, String> replaced = new ConcurrentHashMap<>();

    /** The children that this run has asked for, and that the job did not have, by their digests. */
    private final Map<BinaryId, String> added = new ConcurrentHashMap<>();

    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** The children of each run by their digests. They are read once, and not for each part of a long list. */
    private volatile Map<Long, Map<BinaryId, String>> byRun = Map.of();

    ChildRequests(QueueLog log, AttemptWaits waits, NoteCache notes, OnceWarnings warnings) {
        this.log = log;
        this.waits = waits;
        this.notes = notes;
        this.warnings = warnings;
    }

    /** Returns whether this run has asked for a child so far. */
    boolean isAskedFor(String name) {
        return names.contains(name);
    }

    /** Returns the digests of the requests, or fails the job if the names have moved to other requests. */
    Map<String, Digests> check(Map<String, JobRequest> requests) {
        names.addAll(requests.keySet());
        Map<String, Digests> asked = new LinkedHashMap<>();
        requests.forEach((name, request) -> asked.put(name, digestOf(request)));
        List<LedgerChild> known = waits.query(job -> asked.keySet().stream()
                .flatMap(name -> job.flow().child(name).stream())
                .toList());
        for (LedgerChild child : known) {
            String service = Objects.requireNonNull(requests.get(child.name())).service();
            if (!service.equals(child.service())) {
                throw changed(
                        child.name(),
                        "was spawned for the service " + child.service() + ", and now asks for " + service);
            }
        }
        Map<String, SpawnNote> stored = notesOf(known);
        Map<String, SpawnNote> differing = new LinkedHashMap<>(stored);
        differing.entrySet().removeIf(child -> child.getValue().digests().equals(asked.get(child.getKey())));
        if (!differing.isEmpty()) {
            requireNoSwap(stored, differing, asked);
        }
        Map<String, Digests> fresh = new HashMap<>(asked);
        known.forEach(child -> fresh.remove(child.name()));
        fresh.forEach((name, digest) -> digest.putInto(added, name));
        differing.forEach((name, old) -> {
            BinaryId first = old.digests().against(Objects.requireNonNull(asked.get(name)));
            replaced.put(first, name);
            refuseIfPresent(added.get(first), name);
        });
        fresh.forEach((name, digest) -> {
            refuseIfPresent(name, replaced.get(digest.content()));
            refuseIfPresent(name, replaced.get(digest.whole()));
        });
        differing.keySet().stream()
                .findFirst()
                .ifPresent(name -> warnings.warn(
                        "job {0} asks for other content or headers under the name of its child \"{1}\", and keeps the first child: make the request in a step",
                        waits.label(), name));
        return asked;
    }

    /**
     * Compares a child with those of its own spawn, and with those that the same run has spawned. A child of another run may have
     * got the same request only because that has changed over time, as a date does.
     */
    private void requireNoSwap(
            Map<String, SpawnNote> stored, Map<String, SpawnNote> differing, Map<String, Digests> asked) {
        Map<BinaryId, String> ofThisSpawn = new HashMap<>();
        stored.forEach((name, note) -> note.digests().putInto(ofThisSpawn, name));
        long token = waits.query(LedgerJob::token);
        if (byRun.isEmpty() || differing.values().stream().anyMatch(note -> note.run() == token)) {
            Map<Long, Map<BinaryId, String>> all = new HashMap<>();
            notesOf(waits.query(job -> List.copyOf(job.flow().children())))
                    .forEach((name, note) ->
                            note.digests().putInto(all.computeIfAbsent(note.run(), first -> new HashMap<>()), name));
            byRun = all;
        }
        differing.forEach((name, old) -> {
            BinaryId digest = Objects.requireNonNull(asked.get(name)).against(old.digests());
            refuseIfPresent(name, ofThisSpawn.get(digest));
            refuseIfPresent(name, byRun.getOrDefault(old.run(), Map.of()).get(digest));
        });
    }

    private static void refuseIfPresent(@Nullable String name, @Nullable String sibling) {
        if (name != null && sibling != null && !name.equals(sibling)) {
            throw changed(name, "now has the request that '" + sibling + "' had before");
        }
    }

    private static JobFailureException changed(String name, String how) {
        return JobFailureException.permanent(
                "child-changed",
                JoinedChild.describe(name) + " " + how
                        + ", so a result would go to the wrong request: make the list in a step, or name the children by a key");
    }

    private Map<String, SpawnNote> notesOf(List<LedgerChild> children) {
        Map<String, RecordRef> records = waits.query(job -> {
            Map<String, RecordRef> pinned = new LinkedHashMap<>();
            children.forEach(child -> job.flow()
                    .child(child.name())
                    .flatMap(LedgerChild::result)
                    .or(() -> log.live()
                            .state()
                            .jobOf(child)
                            .map(open -> open.source().record()))
                    .ifPresent(record -> pinned.put(child.name(), record)));
            return pinned;
        });
        Iterator<Optional<NoteCache.Noted>> read =
                notes.readAll(waits, List.copyOf(records.values())).iterator();
        Map<String, SpawnNote> found = new LinkedHashMap<>();
        for (String name : records.keySet()) {
            read.next().flatMap(NoteCache.Noted::note).ifPresent(note -> found.put(name, SpawnNote.of(note)));
        }
        return found;
    }

    /** Reads a request. A stored file counts by its id. */
    private static Digests digestOf(JobRequest request) {
        JobContent content = request.content();
        MessageDigest digest = Sha256Digest.create();
        digest.update(new BinaryOutput()
                .text(request.service())
                .text(content.fileId().orElse(""))
                .toBytes());
        if (content.fileId().isEmpty()) {
            try (InputStream in = content.stream()) {
                in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        BinaryId ofContent = BinaryId.beginningOf(digest.digest());
        BinaryOutput whole =
                new BinaryOutput().id(ofContent).text(content.type().value());
        Map<String, String> headers = new TreeMap<>(request.headers());
        headers.keySet().removeAll(TRACE_HEADERS);
        headers.forEach((name, value) -> whole.text(name).text(value));
        return new Digests(ofContent, BinaryId.digestOf(whole.toBytes()));
    }
}
