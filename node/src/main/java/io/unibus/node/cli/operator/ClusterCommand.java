package io.unibus.node.cli.operator;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.protocol.JsonObject;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code unibus cluster}: removes a node of a cluster, or asks whether one may stop. */
@Command(
        name = "cluster",
        description = "Remove a node of a cluster, or ask whether one may stop. A new node joins by itself.",
        subcommands = {ClusterCommand.Remove.class, SafeToStopCommand.class},
        footer = {"", "Example:", "  unibus cluster remove --identity admin.seed node3"})
public final class ClusterCommand extends BaseCommand {
    @Command(
            name = "remove",
            description = {
                "Remove a node that is gone for good. For admins.",
                "",
                "Its copies of records and histories are replaced as soon as there is a node that has none yet: remove the"
                        + " dead node first, and then start the new one. The removed node cannot join again with its old"
                        + " data, and no node can use its name for five minutes. A running node is not removed. A node that returns under its"
                        + " old name with an empty disk needs no removal.",
                "",
                "If a running node can take these copies, waits for up to 5 minutes until it has them, and exits with 69 if it does"
                        + " not. Then it says whether the cluster survives the loss of another node."
            },
            footer = {"", "Example:", "  unibus cluster remove --identity admin.seed node3"})
    static final class Remove extends PeerCommand {
        private static final Duration TAKEOVER_LIMIT = Duration.ofMinutes(5);

        @Parameters(paramLabel = "NAME", description = "The node's name, as `unibus status` shows it.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String name;

        @Mixin
        private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

        @Mixin
        private final JsonOption json = new JsonOption();

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            SafeToStopCommand.requireNodeName(spec.commandLine(), name);
            confirmation.require(
                    spec.commandLine().getErr(),
                    "Remove node " + name
                            + " from the cluster for good? The data on its disk can never be used in it again.");
            client.request("DELETE", "/nodes/" + name, new byte[0]);
            json.print(
                    out(),
                    fields -> fields.field("removed", name),
                    () -> out().println("removed node " + name
                            + " from the cluster; its replicas go to a node that lacks them, as soon as there is one"));
            out().flush();
            JsonObject status = new ReplicaTakeover(name, () -> client.request("GET", "/status", new byte[0]))
                    .await(TAKEOVER_LIMIT);
            if (!json.isSet()) {
                StatusCommand.printSummary(status, out());
            }
        }
    }
}
