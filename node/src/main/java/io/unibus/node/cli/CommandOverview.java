package io.unibus.node.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code unibus --help}: by task, one line each. */
final class CommandOverview {
    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Start",
                    List.of(
                            new Entry("node", "Run a node."),
                            new Entry("demo", "Show what unibus does, on a temporary node."))),
            new Group(
                    "Join",
                    List.of(
                            new Entry("invite", "Print a string with which somebody joins the bus or a room."),
                            new Entry("join", "Join by such a string, and save a profile."),
                            new Entry("profile", "List and show the saved profiles."),
                            new Entry("identity", "Create and show an identity in a file of its own."))),
            new Group(
                    "Talk in rooms",
                    List.of(
                            new Entry("room", "Create rooms, and manage their members and keys."),
                            new Entry("chat", "Read and write in your rooms in a browser."),
                            new Entry("send", "Send a text, a file or lines to a room."),
                            new Entry("listen", "Print the messages of rooms."),
                            new Entry("file", "Send and fetch files, also for members who are away."),
                            new Entry("who", "List who is present in a room, and their services."))),
            new Group(
                    "Connect programs",
                    List.of(
                            new Entry("serve", "Offer a command or an HTTP server as a service."),
                            new Entry("call", "Call a service, and print its reply."),
                            new Entry("job", "Submit, schedule and manage the jobs of a queue."),
                            new Entry("value", "Read and write the named values of a queue."),
                            new Entry("port", "Reach a server, such as a database, through a room."),
                            new Entry("mcp", "Share MCP servers, or let an assistant take part in rooms."),
                            new Entry("gateway", "Let a program in any language use rooms, calls and jobs."),
                            new Entry("request", "Send one signed request to the HTTP API."))),
            new Group(
                    "Set up hosts",
                    List.of(
                            new Entry("init", "Write the configuration of this host's node."),
                            new Entry("cluster-key", "Write the secret that the nodes of a cluster share."),
                            new Entry("ca", "Print the certificate that clients trust with --tls auto."),
                            new Entry("cluster", "Change the nodes of a cluster."),
                            new Entry("migrate-to-kv", "Copy all data of a single node into a cluster."))),
            new Group(
                    "Operate",
                    List.of(
                            new Entry("status", "Show the state of a node and its cluster."),
                            new Entry("console", "Watch a node and its cluster in a browser."),
                            new Entry("check", "Print the health of a cluster in one line, for monitoring."),
                            new Entry("verify", "Check the disk of a node for damage, and repair it."),
                            new Entry("peers", "List who is connected."),
                            new Entry("user", "Manage who may use the bus."),
                            new Entry("snapshot", "Export, check and import backups."),
                            new Entry("flags", "Show the feature flags."))),
            new Group(
                    "About unibus",
                    List.of(
                            new Entry("help", "Show the help of a command."),
                            new Entry("version", "Print the versions of unibus, nats-server and Java."),
                            new Entry("completion", "Print the script by which a shell completes commands."))));

    private CommandOverview() {}

    /** Replaces picocli's list, which has the whole first paragraph of each command. */
    static void addTo(CommandLine unibus) {
        unibus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        unibus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> text());
    }

    private static String text() {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append(String.format("%n%s:%n", group.task()));
            for (Entry entry : group.entries()) {
                text.append(String.format("  %-14s %s%n", entry.command(), entry.summary()));
            }
        }
        return text.toString();
    }

    private record Group(String task, List<Entry> entries) {}

    private record Entry(String command, String summary) {}
}
