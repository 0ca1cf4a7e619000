package io.unibus.node.audit;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.invitation.InvitationStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The revocations in an audit log, and the signs by which its installation is recognized. Not thread-safe. */
public final class AuditSummary {
    /** Begins each line. A line that a crash has cut is followed by the next without a line feed. */
    private static final String LINE_START = "(?=\\{\"time\":)";

    private final Map<String, Instant> revokedUsers = new HashMap<>();
    private final Map<String, Instant> addedUsers = new HashMap<>();
    private final Map<String, InvitationStatus> endedInvitations = new HashMap<>();
    private final Map<String, Set<String>> joiners = new HashMap<>();
    private final Set<String> ids = new HashSet<>();
    private Optional<Instant> end = Optional.empty();
    private boolean hasCutRevocation;

    private AuditSummary() {}

    /** Returns the files of the log in a data directory, newest first. */
    public static List<Path> filesIn(Path dataDirectory) {
        return AuditLog.existingFiles(dataDirectory);
    }

    /** @param files newest first */
    public static AuditSummary of(List<Path> files) throws IOException {
        AuditSummary summary = new AuditSummary();
        for (int age = files.size() - 1; age >= 0; age--) {
            try (BufferedReader lines = Files.newBufferedReader(files.get(age), StandardCharsets.ISO_8859_1)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    List.of(line.split(LINE_START, -1)).forEach(summary::add);
                }
            }
        }
        return summary;
    }

    private void add(String line) {
        try {
            add(JsonObject.parseAnswer(line.trim().getBytes(StandardCharsets.ISO_8859_1))); // trims zeros too
        } catch (MalformedException e) {
            hasCutRevocation |= line.contains("-revoked\"");
        }
    }

    private void add(JsonObject line) {
        Instant time = line.requiredInstant("time");
        end = Optional.of(time);
        // Without an outcome, a change was permitted and may have been made.
        boolean isMade = line.requiredString("kind").equals("changed")
                || line.string("answer")
                        .filter(answer -> answer.equals(AskedChange.DONE) || answer.equals("outcome-unknown"))
                        .isPresent();
        if (!isMade) {
            return;
        }
        line.string("room").ifPresent(ids::add);
        line.string("invitation").ifPresent(ids::add);
        switch (line.requiredString("what")) {
            case "user-added" -> addedUsers.putIfAbsent(line.requiredString("endpoint"), time);
            case "user-revoked" -> revokedUsers.putIfAbsent(line.requiredString("endpoint"), time);
            case "invitation-revoked" ->
                endedInvitations.putIfAbsent(line.requiredString("invitation"), InvitationStatus.REVOKED);
            case "invitation-voided" ->
                endedInvitations.putIfAbsent(line.requiredString("invitation"), InvitationStatus.VOID);
            case "invitation-redeemed" ->
                joiners.computeIfAbsent(line.requiredString("invitation"), id -> new HashSet<>())
                        .add(line.requiredString("endpoint"));
            default -> {}
        }
    }

    public Optional<Instant> revocationOf(String endpoint) {
        return Optional.ofNullable(revokedUsers.get(endpoint));
    }

    public Optional<Instant> additionOf(String endpoint) {
        return Optional.ofNullable(addedUsers.get(endpoint));
    }

    public Optional<InvitationStatus> endOf(String invitation) {
        return Optional.ofNullable(endedInvitations.get(invitation));
    }

    /** Returns the endpoints that have used an invitation. */
    public Set<String> joinersBy(String invitation) {
        return joiners.getOrDefault(invitation, Set.of());
    }

    /** Returns whether a room or an invitation with an id was changed. */
    public boolean knows(String id) {
        return ids.contains(id);
    }

    /** Returns the time of the last line. */
    public Optional<Instant> end() {
        return end;
    }

    /** Returns whether a line about a revocation is unreadable. */
    public boolean hasCutRevocation() {
        return hasCutRevocation;
    }
}
