package io.unibus.node.cli.operator;

import io.unibus.cli.options.AdminOptions;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.UserReference;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ClientException;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.errors.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus user}: manages the allowlist, in the store of a node on this host or over HTTP as an admin. */
@Command(
        name = "user",
        description = "Manage the allowlist: from anywhere with the --profile or --identity of an admin, or without"
                + " them on the host of a node, directly in its store, whether the node runs or not. In a cluster, the"
                + " node must run.",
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
            "  unibus user list --profile default",
            "  unibus user revoke alice --data-dir /var/lib/unibus"
        })
public final class UserCommand extends BaseCommand {
    /** A subcommand that reaches the allowlist and prints users. */
    abstract static class OnAllowlist extends BaseCommand {
        @Mixin
        private final AdminOptions options = new AdminOptions();

        @Mixin
        final JsonOption json = new JsonOption();

        @Mixin
        final TableWidth width = new TableWidth();

        final Allowlist allowlist() {
            Optional<Peer> admin = options.named();
            if (admin.isPresent()) {
                return new RemoteAllowlist(admin.get().control());
            }
            if (options.node().isGiven("--url") || options.node().isGiven("--ca")) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(),
                        "an admin is missing for a node on another host: give --profile NAME, as saved by `unibus join`,"
                                + " or --identity FILE");
            }
            return new HostAllowlist(options.node(), spec.commandLine().getErr());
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
    static final class Add extends OnAllowlist {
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
            print(allowlist().add(new AddUserRequest(endpoint, handle, role)));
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
    static final class ListAll extends OnAllowlist {
        @Override
        public void run() {
            List<User> users = allowlist().list();
            json.print(out(), users, User::writeFields, () -> {
                TextTable table = userTable();
                users.forEach(user -> addRow(table, user, width.id(user.endpoint())));
                width.print(table, out());
            });
        }
    }

    /** A subcommand about one existing user. */
    abstract static class OnUser extends OnAllowlist {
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
            print(allowlist().find(user));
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
            print(allowlist().rename(user, handle));
        }
    }

    @Command(
            name = "revoke",
            description =
                    "Revoke a user permanently, and list its rooms with the owners that each has"
                            + " left. Run it again to see the current list. The last owner of a queue is revoked only with --force.",
            footer = {"", "Examples:", "  unibus user revoke alice", "  unibus user revoke U..."})
    static final class Revoke extends OnUser {
        @Option(
                names = "--force",
                description = "Revoke even the last owner of a queue, as after a theft. Nobody can then change its"
                        + " members or limits.")
        private boolean isForced;

        @Override
        public void run() {
            Allowlist allowlist = allowlist();
            if (!isForced) {
                new LastOwnerCheck(allowlist::roomsOf, this::tell)
                        .requireOtherOwners(() -> allowlist.find(user).endpoint());
            }
            User revoked = allowlist.revoke(user);
            RevocationReport report;
            try {
                report = allowlist.reportOn(revoked.endpoint());
            } catch (StoreException | FatalException | ClientException e) {
                // The revocation holds, which the exit code must say.
                print(revoked);
                tell("the user is revoked, but its rooms cannot be listed now: " + e.getMessage());
                return;
            }
            Consumer<JsonWriter> fields = object -> {
                revoked.writeFields(object);
                report.writeFields(object);
            };
            json.print(out(), fields, () -> {
                printRow(revoked);
                report.printRooms(out());
            });
            report.advise(this::tell);
        }

        private void tell(String message) {
            spec.commandLine().getErr().println(PrintableText.of("unibus: " + message));
        }
    }
}
