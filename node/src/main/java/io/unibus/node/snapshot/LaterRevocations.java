package io.unibus.node.snapshot;

import io.unibus.client.HostUser;
import io.unibus.node.audit.AskedChange;
import io.unibus.node.audit.AuditLog;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.StoreChange;
import io.unibus.store.snapshot.Revocations;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds the revocations that a snapshot lacks in the audit logs that a restore has set aside, and tells of them. */
public final class LaterRevocations {
    private static final String UNDONE = "a restore undoes the revocations after its backup, ";
    private static final String BY_COMMAND = " with `unibus user revoke`";
    private static final int MAX_NAMED = 20;

    /** The longest time from the creation of a user to its line in the log. */
    private static final Duration LOGGING_DELAY = Duration.ofMinutes(1);

    private final List<User> users = new ArrayList<>();
    private final List<RegisteredInvitation> openInvitations = new ArrayList<>();

    /** The ids of the snapshot's rooms and invitations, which no other installation has. */
    private final Set<String> ids = new HashSet<>();

    private final Path dataDir;
    private final Consumer<String> notes;

    private LaterRevocations(Path dataDir, Consumer<String> notes) {
        this.dataDir = dataDir;
        this.notes = notes;
    }

    /**
     * Returns the revocations to repeat.
     *
     * @param dataDir that of the node which gets the snapshot; empty if it is not on this host
     * @param notes receives sentences for the operator
     */
    public static Revocations of(SnapshotSource snapshot, Optional<Path> dataDir, Consumer<String> notes) {
        if (dataDir.isEmpty()) {
            notes.accept(UNDONE + "and only an import with --data-dir reads old audit logs. To do: repeat them"
                    + BY_COMMAND);
            return new Revocations(Map.of(), Map.of());
        }
        LaterRevocations search =
                new LaterRevocations(dataDir.get().toAbsolutePath().normalize(), notes);
        search.read(snapshot);
        return search.find();
    }

    /** Writes repeated revocations to the audit log of a single node, which does not log an import, for its next restore. */
    public static void audit(Revocations repeated, Path dataDir) {
        AskedChange.Asker host = new AskedChange.Asker("host", "host", HostUser.name());
        try (AuditLog log = AuditLog.ofCommand(dataDir, Clock.systemUTC())) {
            Consumer<AskedChange> write = change -> log.asked(host, change, AskedChange.DONE, OptionalLong.empty());
            repeated.users()
                    .keySet()
                    .forEach(user ->
                            write.accept(AskedChange.ofUser(StoreChange.Kind.USER_REVOKED, user, Optional.empty())));
            repeated.invitations().forEach((id, end) -> write.accept(AskedChange.ofInvitationEnd(id, end)));
        }
    }

    private void read(SnapshotSource snapshot) {
        try (SnapshotCursor records = snapshot.all()) {
            for (var next = records.next(); next.isPresent(); next = records.next()) {
                if (next.get() instanceof SnapshotRecord.OfUser record) {
                    users.add(record.user());
                } else if (next.get() instanceof SnapshotRecord.OfRoom record) {
                    ids.add(record.room().roomId().value());
                } else if (next.get() instanceof SnapshotRecord.OfDeletedRoom record) {
                    ids.add(record.room().value());
                } else if (next.get() instanceof SnapshotRecord.OfInvitation record) {
                    ids.add(record.invitation().id().value());
                    if (record.invitation().status() == InvitationStatus.ACTIVE) {
                        openInvitations.add(record.invitation());
                    }
                }
            }
        }
    }

    private Revocations find() {
        List<SetAsideLog> logs =
                SetAsideLog.around(dataDir, notes).stream().filter(this::accept).toList();
        Map<Endpoint, Instant> revoked = new HashMap<>();
        Map<InvitationId, InvitationStatus> ended = new HashMap<>();
        for (User user : users) {
            revocationOf(user.endpoint().nkey(), logs)
                    .filter(time -> user.isActive())
                    .ifPresent(time -> revoked.put(user.endpoint(), time));
        }
        openInvitations.forEach(open -> endOf(open, logs).ifPresent(end -> ended.put(open.id(), end)));
        Revocations found = new Revocations(revoked, ended);
        tell(found, logs);
        return found;
    }

    private static Optional<Instant> revocationOf(String endpoint, List<SetAsideLog> logs) {
        return logs.stream()
                .flatMap(log -> log.lines().revocationOf(endpoint).stream())
                .findFirst();
    }

    /** Returns how an invitation has ended. It is void if it was used up since, or if a revoked joiner could use it again. */
    private static Optional<InvitationStatus> endOf(RegisteredInvitation invitation, List<SetAsideLog> logs) {
        String id = invitation.id().value();
        Set<String> joiners = logs.stream()
                .flatMap(log -> log.lines().joinersBy(id).stream())
                .collect(Collectors.toCollection(HashSet::new));
        boolean hasRevokedJoiner =
                joiners.stream().anyMatch(joiner -> revocationOf(joiner, logs).isPresent());
        invitation
                .redemptions()
                .forEach(counted -> joiners.remove(counted.endpoint().nkey()));
        boolean isUsedUp = !joiners.isEmpty() && joiners.size() >= invitation.usesLeft();
        return logs.stream()
                .flatMap(log -> log.lines().endOf(id).stream())
                .findFirst()
                .or(() -> Optional.of(InvitationStatus.VOID).filter(status -> hasRevokedJoiner || isUsedUp));
    }

    private boolean accept(SetAsideLog log) {
        if (isOfAnotherInstallation(log)) {
            List<User> revokedThere = users.stream()
                    .filter(user -> user.isActive()
                            && log.lines().revocationOf(user.endpoint().nkey()).isPresent())
                    .toList();
            notes.accept(
                    "the audit log in " + log.directory() + " is not used, since it seems to be of another installation"
                            + (revokedThere.isEmpty() ? "" : ". It revokes " + names(revokedThere)));
            return false;
        }
        if (log.lines().hasCutRevocation()) {
            notes.accept("a line about a revocation in the audit log in " + log.directory()
                    + " is cut or damaged: check whom it names");
        }
        return true;
    }

    /** Judges by shared rooms, else by the key, else by when users were added. A log without any sign counts, to be safe. */
    private boolean isOfAnotherInstallation(SetAsideLog log) {
        if (log.directory().equals(dataDir) || ids.stream().anyMatch(log.lines()::knows)) {
            return false;
        }
        return hasOtherKey(log.directory()).orElseGet(() -> {
            List<Duration> delays = users.stream()
                    .flatMap(user -> log.lines().additionOf(user.endpoint().nkey()).stream()
                            .map(logged -> Duration.between(user.createdAt(), logged)))
                    .toList();
            return !delays.isEmpty()
                    && delays.stream().allMatch(delay -> delay.isNegative() || delay.compareTo(LOGGING_DELAY) > 0);
        });
    }

    /** Returns empty unless both directories have a key that this user may read. */
    private Optional<Boolean> hasOtherKey(Path directory) {
        Path old = directory.resolve("cluster.key");
        Path present = dataDir.resolve("cluster.key");
        try {
            return Files.isRegularFile(old) && Files.isRegularFile(present)
                    ? Optional.of(Files.mismatch(old, present) >= 0)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void tell(Revocations found, List<SetAsideLog> logs) {
        List<User> revoked = users.stream()
                .filter(user -> found.users().containsKey(user.endpoint()))
                .toList();
        if (!revoked.isEmpty()) {
            notes.accept("revoked after the backup, and so imported as revoked: " + names(revoked));
        }
        if (!found.invitations().isEmpty()) {
            notes.accept("invitations that have ended after the backup, and so stay ended: "
                    + found.invitations().size());
        }
        long admins = users.stream().filter(User::isActiveAdmin).count();
        if (admins > 0 && revoked.stream().filter(User::isActiveAdmin).count() == admins) {
            notes.accept(
                    "no admin of the backup is left. To do: invite one on the node's host, with `unibus invite --admin`");
        }
        String read = logs.stream()
                .filter(log -> !log.directory().equals(dataDir))
                .flatMap(log -> log.lines().end().stream().map(end -> log.directory() + " up to " + end))
                .collect(Collectors.joining(", and in "));
        notes.accept(UNDONE
                + (read.isEmpty()
                        ? "and no old audit log beside " + dataDir + " names them. To do: repeat them"
                        : "except those that were logged in " + read + ". To do: repeat any others")
                + BY_COMMAND);
        notes.accept("if members or keys of rooms have changed after the backup, each peer must run"
                + " `unibus room accept-rollback --all`");
    }

    private static String names(List<User> named) {
        return named.stream()
                        .limit(MAX_NAMED)
                        .map(user -> user.handle().value() + " (" + user.endpoint() + ")")
                        .collect(Collectors.joining(", "))
                + (named.size() > MAX_NAMED ? ", and " + (named.size() - MAX_NAMED) + " more" : "");
    }
}
