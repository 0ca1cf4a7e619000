package io.unibus.node.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code unibus --help}: by task, one line each. */
final class CommandOverview {
    private static final String TEXT = """

            Start:
              node           Run a node.
              dev            Run a node, a queue, its page and your worker, to develop.
              demo           Show what unibus does, on a temporary node.

            Join:
              invite         Print a string with which somebody joins the bus or a room.
              join           Join by such a string, and save a profile.
              profile        List and show the saved profiles.
              identity       Create and show an identity in a file of its own.

            Talk in rooms:
              room           Create rooms, and manage their members and keys.
              chat           Read and write in your rooms in a browser.
              send           Send a text, a file or lines to a room.
              listen         Print the messages of rooms.
              file           Send and fetch files, also for members who are away.
              who            List who is present in a room, and their services.

            Connect programs:
              work           Run the tasks of a Python or TypeScript app.
              serve          Offer a command or an HTTP server as a service.
              call           Call a service, and print its reply.
              job            Submit, schedule and manage the jobs of a queue.
              value          Read and write the named values of a queue.
              port           Reach a server, such as a database, through a room.
              mcp            Share MCP servers, or let an assistant take part in rooms.
              gateway        Let a program in any language use rooms, calls and jobs.
              request        Send one signed request to the HTTP API.

            Set up hosts:
              init           Write the configuration of this host's node.
              cluster-key    Write the secret that the nodes of a cluster share.
              ca             Print the certificate that clients trust with --tls auto.
              cluster        Change the nodes of a cluster.
              migrate-to-kv  Copy all data of a single node into a cluster.

            Operate:
              status         Show the state of a node and its cluster.
              console        Watch a node and its cluster in a browser.
              check          Print the health of a cluster in one line, for monitoring.
              verify         Check the disk of a node for damage, and repair it.
              peers          List who is connected.
              user           Manage who may use the bus.
              snapshot       Export, check and import backups.
              flags          Show the feature flags.

            About unibus:
              help           Show the help of a command.
              version        Print the versions of unibus, nats-server and Java.
              completion     Print the script by which a shell completes commands.
            """;

    private CommandOverview() {}

    /** Replaces picocli's list, which has the whole first paragraph of each command. */
    static void addTo(CommandLine unibus) {
        unibus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        unibus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> TEXT);
    }
}
