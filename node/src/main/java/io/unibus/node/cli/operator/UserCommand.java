package io.unibus.node.cli.operator;

import io.unibus.client.HostUser;
import io.unibus.node.NodeStore;
import io.unibus.node.audit.AskedChange;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.options.ArgumentConverters;
import io.unibus.node.cli.options.BaseCommand;
import io.unibus.node.cli.options.JsonOption;
import io.unibus.node.cli.options.SourceNote;
import io.unibus.node.cli.options.StoreChoice;
import io.unibus.node.cli.options.UserReference;
import io.unibus.node.cli.terminal.TableWidth;
import io.unibus.node.cli.terminal.TextTable;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.host.ExitCode;
import io.unibus.node.host.FatalException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.StoreChange;
import io.unibus.store.UserLookup;
import io.unibus.store.UserStore;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code unibus user}: manages the allowlist directly in the store. A database on this host is opened whether or not the node
 * runs; the buckets of a cluster are reached through a node that runs here.
 */
@Command(
        name = "user",
        description = "Manage the allowlist on the host of a node, directly in its store, whether the node runs or"
                + " not. In a cluster, the node must run.",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.ListAll.class,
            UserCommand.Show.class,
            UserCommand.Rename.class,
            UserCommand.Revoke.class
        },
        footer = {
            "",
            "Examples:",
            "  unibus user add U... --handle alice --admin",
            "  unibus user list",
            "  unibus user revoke alice --data-dir /var/lib/unibus"
        })
public final class UserCommand extends BaseCommand {
    private static final Duration OP_TIMEOUT = Duration.ofSeconds(5);

    /** The longest time that a command waits for all rooms of a cluster to be read. */
    private static final Duration ROOMS_TIMEOUT = Duration.ofMinutes(1);

    /** The longest time that a command waits for a node that joins its cluster. */
    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private static final Duration START_POLL = Duration.ofMillis(100);

    /** A subcommand that opens the store and prints users. */
    abstract static class OnStore extends BaseCommand {
        @Option(
                names = "--data-dir",
                converter = ArgumentConverters.ToDirectory.class,
                paramLabel = "DIR",
                defaultValue = "${env:UNIBUS_DATA_DIR:-./unibus-data}",
                description = "Data directory of the node. Default: UNIBUS_DATA_DIR, or ./unibus-data.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Path dataDir;

        @Mixin
        private final SourceNote source = new SourceNote();

        @Mixin
        final JsonOption json = new JsonOption();

        @Mixin
        final TableWidth width = new TableWidth();

        /** Runs work on the open store. If there is none, creates it when {@code create} is set, and fails otherwise. */
        final <T> T onStore(boolean create, Function<UserStore, T> work) {
            return onStore(create, work, path -> {
                try (UserStore store = NodeStore.open(path, OP_TIMEOUT)) {
                    return work.apply(store);
                }
            });
        }

        /** Runs work that only reads, and so does not upgrade the schema of a database. */
        final <T> T reading(Function<UserLookup, T> work) {
            return onStore(false, work::apply, path -> {
                try (UserLookup users = NodeStore.openUserLookup(path, OP_TIMEOUT)) {
                    return work.apply(users);
                }
            });
        }

        /** Runs work that reads rooms too, for which a large cluster takes much longer than for its users. */
        final <T> T readingRooms(Function<Store, T> work) {
            Path path = dataDir.toAbsolutePath().normalize();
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
            Path path = dataDir.toAbsolutePath().normalize();
            if (StoreChoice.isOfCluster(path) && Files.exists(path)) {
                DataDirectory.open(path).close(); // refuses at once whoever is not its owner
            }
            if (create) {
                awaitNode(path);
            }
            Optional<DataDirectory.RunningNode> replicated = StoreChoice.clusterNodeIn(path);
            source.tell(
                    spec,
                    replicated.isPresent()
                            ? "using the store of the cluster, through the node in " + path
                            : "using " + path.resolve("unibus.db"));
            return replicated.isPresent()
                    ? onCluster(path, replicated.get(), inCluster)
                    : onFile(path, create, inDirectory);
        }

        /** Waits for a node that was just started and joins its cluster: the first admin is made right after that. */
        private void awaitNode(Path path) {
            long deadline = System.nanoTime() + START_LIMIT.toNanos();
            boolean told = false;
            while (StoreChoice.isOfCluster(path)
                    && DataDirectory.findRunning(path).isEmpty()
                    && System.nanoTime() - deadline < 0) {
                if (!told) {
                    spec.commandLine()
                            .getErr()
                            .println("unibus: waiting up to " + START_LIMIT.toSeconds() + " s for the node in " + path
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
                        "there is no store in " + path + ": name the node's data directory with --data-dir");
            }
            try (DataDirectory directory = DataDirectory.open(path)) {
                T result = work.apply(directory.path());
                if (!exists) { // shows a mistyped directory, where the node does not look
                    spec.commandLine().getErr().println("created a new store in " + path);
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
        final User changeWithAudit(AskedChange asked, Supplier<Outcome<User>> change) {
            try {
                Outcome<User> outcome = change.get();
                audit(
                        asked,
                        outcome instanceof Outcome.Refused<User> refused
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
            try (AuditLog auditLog = AuditLog.ofCommand(dataDir.toAbsolutePath().normalize(), Clock.systemUTC())) {
                auditLog.asked(new AskedChange.Asker("host", "host", user), asked, answer, OptionalLong.empty());
            }
        }

        final TextTable userTable() {
            return new TextTable("ENDPOINT", "HANDLE", "ROLE", "STATUS", "CREATED");
        }

        final void addRow(TextTable table, User user, String endpoint) {
            table.row(endpoint, user.handle(), user.role(), user.status(), width.time(user.createdAt()));
        }

        final void print(User user) {
            json.print(out(), user::writeFields, () -> printRow(user));
        }

        final void printRow(User user) {
            TextTable table = userTable();
            addRow(table, user, user.endpoint().nkey());
            width.printOne(table, out());
        }
    }

    @Command(
            name = "add",
            description = "Put an endpoint on the allowlist.",
            footer = {"", "Example:", "  unibus user add U... --handle alice --admin"})
    static final class Add extends OnStore {
        @Parameters(
                paramLabel = "ENDPOINT",
                converter = ArgumentConverters.ToEndpoint.class,
                description = "Public key, U...")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Endpoint endpoint;

        @Option(
                names = "--handle",
                required = true,
                paramLabel = "NAME",
                converter = ArgumentConverters.ToHandle.class,
                description = "Unique name for people.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Handle handle;

        @Option(names = "--admin", description = "Make the user an admin, who may also manage the allowlist over HTTP.")
        private boolean admin;

        @Override
        public void run() {
            UserRole role = admin ? UserRole.ADMIN : UserRole.MEMBER;
            AskedChange asked = AskedChange.ofUser(StoreChange.Kind.USER_ADDED, endpoint, Optional.of(role.toString()));
            User user = User.active(endpoint, handle, role, now());
            print(onStore(true, store -> changeWithAudit(asked, () -> store.addUser(user))));
            if (admin) {
                spec.commandLine()
                        .getErr()
                        .println("unibus: keep this admin's identity out of other NATS clients: they sign whatever"
                                + " a server sends them, including requests in this admin's name");
            }
        }
    }

    @Command(
            name = "list",
            description = "List all users, active and revoked.",
            footer = {"", "Example:", "  unibus user list --json"})
    static final class ListAll extends OnStore {
        @Override
        public void run() {
            List<User> users = reading(UserLookup::users);
            json.print(out(), users, User::writeFields, () -> {
                TextTable table = userTable();
                users.forEach(user -> addRow(table, user, width.id(user.endpoint())));
                width.print(table, out());
            });
        }
    }

    /** A subcommand about one existing user. */
    abstract static class OnUser extends OnStore {
        @Parameters(
                index = "0",
                paramLabel = "USER",
                converter = ArgumentConverters.ToUser.class,
                description = "Public key, U..., or handle.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        UserReference user;
    }

    @Command(
            name = "show",
            description = "Show one user.",
            footer = {"", "Example:", "  unibus user show alice"})
    static final class Show extends OnUser {
        @Override
        public void run() {
            print(reading(users -> {
                Endpoint endpoint = user.in(users);
                return users.findUser(endpoint).orElseThrow(() -> refused(new Rejection.UserNotFound(endpoint)));
            }));
        }
    }

    @Command(
            name = "rename",
            description = "Change the handle of an active or revoked user. Handles are unique, regardless of case.",
            footer = {"", "Examples:", "  unibus user rename alice alice.b", "  unibus user rename U... alice.b"})
    static final class Rename extends OnUser {
        @Parameters(
                index = "1",
                paramLabel = "HANDLE",
                converter = ArgumentConverters.ToHandle.class,
                description = "The new name for people.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Handle handle;

        @Override
        public void run() {
            print(onStore(false, store -> rename(store, user.in(store))));
        }

        private User rename(UserStore store, Endpoint endpoint) {
            AskedChange asked = AskedChange.ofUser(StoreChange.Kind.USER_CHANGED, endpoint, Optional.empty());
            return changeWithAudit(asked, () -> store.renameUser(endpoint, handle, now()));
        }
    }

    @Command(
            name = "revoke",
            description = "Revoke a user, for ever, and list its rooms with the number of owners that each has left."
                    + " Run it again to list them anew.",
            footer = {"", "Examples:", "  unibus user revoke alice", "  unibus user revoke U..."})
    static final class Revoke extends OnUser {
        @Override
        public void run() {
            User revoked = onStore(false, store -> revoke(store, user.in(store)));
            List<RevokedMembership> rooms;
            try {
                rooms = readingRooms(store -> RevokedMembership.allOf(revoked.endpoint(), store));
            } catch (StoreException | FatalException e) { // the revocation holds, which the exit code must say
                print(revoked);
                tell("the user is revoked, but its rooms cannot be listed now: " + e.getMessage());
                return;
            }
            Consumer<JsonWriter> fields = object -> {
                revoked.writeFields(object);
                object.array("rooms", rooms, RevokedMembership::writeFields);
            };
            json.print(out(), fields, () -> {
                printRow(revoked);
                printRooms(rooms);
            });
            long ownerless =
                    rooms.stream().filter(RevokedMembership::isOwnerless).count();
            if (ownerless > 0) {
                tell((ownerless == 1 ? "1 room is" : ownerless + " rooms are")
                        + " left without an owner, so nobody can remove members or replace the key there. To do:"
                        + " let the members move to a new room, and run `unibus room delete ROOM` as an admin");
            }
        }

        private User revoke(UserStore store, Endpoint endpoint) {
            AskedChange asked = AskedChange.ofUser(StoreChange.Kind.USER_REVOKED, endpoint, Optional.empty());
            return changeWithAudit(asked, () -> store.revokeUser(endpoint, now()));
        }

        private void printRooms(List<RevokedMembership> rooms) {
            if (rooms.isEmpty()) {
                return;
            }
            TextTable table = new TextTable("ROOM", "SUBJECT", "ROLE", "OWNERS LEFT");
            for (RevokedMembership listed : rooms) {
                MemberRoom room = listed.room();
                table.row(
                        room.roomId(),
                        room.subject(),
                        room.role(),
                        listed.isOwnerless() ? "none" : listed.ownersLeft());
            }
            out().println();
            table.print(out());
        }

        private void tell(String message) {
            spec.commandLine().getErr().println("unibus: " + message);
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
