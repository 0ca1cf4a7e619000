package io.unibus.node.cli.operator;

import io.unibus.cli.options.NodeChoice;
import io.unibus.cli.options.UserReference;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.HostUser;
import io.unibus.node.audit.AskedChange;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.snapshot.StoreChoice;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.StoreChange;
import io.unibus.store.UserLookup;
import io.unibus.store.UserStore;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.invitation.InvitationRegistry;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The allowlist in the store of a node on this host. A database is opened whether or not the node runs; the buckets of a
 * cluster are reached through the running node.
 */
final class HostAllowlist implements Allowlist {
    private static final Duration OP_TIMEOUT = Duration.ofSeconds(5);

    /** The longest time that a command waits for all rooms of a cluster to be read. */
    private static final Duration ROOMS_TIMEOUT = Duration.ofMinutes(1);

    /** The longest time that a command waits for a node that joins its cluster. */
    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private static final Duration START_POLL = Duration.ofMillis(100);

    private final NodeChoice choice;
    private final PrintWriter err;

    HostAllowlist(NodeChoice choice, PrintWriter err) {
        this.choice = choice;
        this.err = err;
    }

    @Override
    public User add(AddUserRequest request) {
        AskedChange asked = AskedChange.ofUser(
                StoreChange.Kind.USER_ADDED,
                request.endpoint(),
                Optional.of(request.role().toString()));
        User user = User.active(request.endpoint(), request.handle(), request.role(), now());
        return onStore(true, store -> changeWithAudit(asked, () -> store.addUser(user)));
    }

    @Override
    public List<User> list() {
        return reading(UserLookup::users);
    }

    @Override
    public User find(UserReference user) {
        return reading(users -> {
            Endpoint endpoint = user.among(users::usersNamed);
            return users.findUser(endpoint).orElseThrow(() -> refused(new Rejection.UserNotFound(endpoint)));
        });
    }

    @Override
    public User rename(UserReference user, Handle handle) {
        return onStore(false, store -> {
            Endpoint endpoint = user.among(store::usersNamed);
            AskedChange asked = AskedChange.ofUser(StoreChange.Kind.USER_CHANGED, endpoint, Optional.empty());
            return changeWithAudit(asked, () -> store.renameUser(endpoint, handle, now()));
        });
    }

    @Override
    public User revoke(UserReference user) {
        return onStore(false, store -> {
            Endpoint endpoint = user.among(store::usersNamed);
            AskedChange asked = AskedChange.ofUser(StoreChange.Kind.USER_REVOKED, endpoint, Optional.empty());
            return changeWithAudit(asked, () -> store.revokeUser(endpoint, now()));
        });
    }

    @Override
    public List<RevokedMembership> roomsOf(Endpoint user) {
        return readingRooms(store -> RevokedMembership.allOf(user, store));
    }

    @Override
    public RevocationReport reportOn(Endpoint revoked) {
        return readingRooms(store -> new RevocationReport(
                revoked,
                RevokedMembership.allOf(revoked, store),
                store.users(),
                new InvitationRegistry(store, Clock.systemUTC()).all()));
    }

    /** Returns a hint for somebody who finds no store here, and may have meant a node elsewhere. */
    private String hint() {
        return choice.isGiven("--data-dir") ? "" : "; for a node elsewhere, name an admin, as with --profile default";
    }

    /** Runs work on the open store. If there is none, creates it when {@code create} is set, and fails otherwise. */
    <T> T onStore(boolean create, Function<UserStore, T> work) {
        return onStore(create, work, path -> {
            try (UserStore store = NodeStore.open(path, OP_TIMEOUT)) {
                return work.apply(store);
            }
        });
    }

    /** Runs work that only reads, and so does not upgrade the schema of a database. */
    private <T> T reading(Function<UserLookup, T> work) {
        return onStore(false, work::apply, path -> {
            try (UserLookup users = NodeStore.openUserLookup(path, OP_TIMEOUT)) {
                return work.apply(users);
            }
        });
    }

    /** Runs work that reads rooms too, for which a large cluster takes much longer than for its users. */
    private <T> T readingRooms(Function<Store, T> work) {
        Path path = choice.directory().toAbsolutePath().normalize();
        Optional<DataDirectory.RunningNode> replicated = StoreChoice.clusterNodeIn(path);
        if (replicated.isEmpty()) {
            return onFile(path, false, directory -> {
                try (Store store = NodeStore.open(directory, OP_TIMEOUT)) {
                    return work.apply(store);
                }
            });
        }
        try (ControlAccount account = StoreChoice.logIn(replicated.get());
                Store store = NodeStore.openReplicated(account::connection, ROOMS_TIMEOUT)) {
            return work.apply(store);
        }
    }

    private <T> T onStore(boolean create, Function<UserStore, T> inCluster, Function<Path, T> inDirectory) {
        Path path = choice.directory().toAbsolutePath().normalize();
        if (StoreChoice.isOfCluster(path) && Files.exists(path)) {
            DataDirectory.open(path).close(); // refuses at once whoever is not its owner
        }
        if (create) {
            awaitNode(path);
        }
        Optional<DataDirectory.RunningNode> replicated = StoreChoice.clusterNodeIn(path);
        choice.tell(
                replicated.isPresent()
                        ? "using the store of the cluster, through the node in " + path
                        : "using " + path.resolve("unibus.db"));
        return replicated.isPresent()
                ? onCluster(path, replicated.get(), inCluster)
                : onFile(path, create, inDirectory);
    }

    /** Waits for a node that was just started and joins its cluster: the first admin is made right after that. */
    void awaitNode(Path path) {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        boolean told = false;
        while (StoreChoice.isOfCluster(path)
                && DataDirectory.findRunning(path).isEmpty()
                && System.nanoTime() - deadline < 0) {
            if (!told) {
                err.println("unibus: waiting up to " + START_LIMIT.toSeconds() + " s for the node in " + path
                        + " to be ready");
                told = true;
            }
            LockSupport.parkNanos(START_POLL.toNanos());
        }
    }

    private <T> T onFile(Path path, boolean create, Function<Path, T> work) {
        NodeStore.requireOfRunningNode(path.resolve("unibus.db"));
        boolean exists = Files.exists(path.resolve("unibus.db"));
        if (StoreChoice.isOfCluster(path)) { // the node would not read an allowlist in a file
            throw new FatalException(
                    ExitCode.UNAVAILABLE,
                    "the node in " + path + " is not ready, and its allowlist is in the cluster: start the"
                            + " node, or run this command on the host of a running node");
        }
        if (!create && !exists) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "there is no store in " + path + ": name the node's data directory with --data-dir" + hint());
        }
        try (DataDirectory directory = DataDirectory.open(path)) {
            T result = work.apply(directory.path());
            if (!exists) { // shows a mistyped directory, where the node does not look
                err.println("created a new store in " + path + hint());
            }
            return result;
        }
    }

    private static <T> T onCluster(Path path, DataDirectory.RunningNode node, Function<UserStore, T> work) {
        DataDirectory.open(path).close(); // or root would write into another user's directory
        try (ControlAccount account = StoreChoice.logIn(node);
                UserStore store = NodeStore.openReplicatedUsers(account::connection, OP_TIMEOUT)) {
            return work.apply(store);
        }
    }

    /** Changes the allowlist, and writes the request and its result to the audit log of the data directory. */
    <T> T changeWithAudit(AskedChange asked, Supplier<Outcome<T>> change) {
        try {
            Outcome<T> outcome = change.get();
            audit(
                    asked,
                    outcome instanceof Outcome.Refused<T> refused
                            ? refused.rejection().code()
                            : AskedChange.DONE);
            return valueOf(outcome);
        } catch (OutcomeUnknownException e) {
            audit(asked, "outcome-unknown");
            throw e;
        }
    }

    private void audit(AskedChange asked, String answer) {
        String user = HostUser.name();
        try (AuditLog auditLog =
                AuditLog.ofCommand(choice.directory().toAbsolutePath().normalize(), Clock.systemUTC())) {
            auditLog.asked(new AskedChange.Asker("host", "host", user), asked, answer, OptionalLong.empty());
        }
    }

    private static Instant now() {
        return Clock.systemUTC().instant().truncatedTo(ChronoUnit.MILLIS);
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Refused<T> refused) {
            throw refused(refused.rejection());
        }
        return ((Outcome.Done<T>) outcome).value();
    }

    private static FatalException refused(Rejection rejection) {
        return new FatalException(ExitCode.UNEXPECTED, rejection.detail() + " (" + rejection.code() + ")");
    }
}
