package io.unibus.cli.mcp;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.PeerOptions;
import io.unibus.cli.peer.RekeyOption;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.Version;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.mcp.rooms.RoomsServer;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code unibus mcp rooms}: an MCP server whose tools use rooms. It starts without an identity or a node, since an assistant shows
 * the error of a tool, but hardly why a server has ended.
 */
@Command(
        name = "rooms",
        description = {
            "Run an MCP server on stdio that lets a model take part in rooms.",
            "",
            "Its tools are rooms, who, send, read, call, submit_job, list_values, get_value, put_value and"
                    + " delete_value. No tool invites or removes members. The"
                    + " model acts with this identity, and reads what other members write."
        },
        footer = {
            "",
            "Examples:",
            "  unibus mcp rooms --room team.chat --room builds",
            "  unibus mcp rooms --profile agent"
        })
final class McpRoomsCommand extends BaseCommand {
    @Option(
            names = "--room",
            paramLabel = "ROOM",
            description =
                    "Offer only this room, specified by subject or id, and collect its messages from the start. Can be"
                            + " repeated. By default, the model can use the rooms that you have created or joined, and"
                            + " messages are collected from the first use of a room.")
    private List<String> rooms = List.of();

    @Option(
            names = "--allow-signals",
            description =
                    "Add the tool signal_job. The model can then answer jobs that wait for this identity's approval.")
    private boolean allowsSignals;

    @Mixin
    private final PeerOptions peer = new PeerOptions();

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    @Override
    public void run() {
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        OutputStream output = new FileOutputStream(FileDescriptor.out); // System.out would hide a failure
        RoomsServer server =
                new RoomsServer(this::connect, rooms, allowsSignals, Version.current(), output, notices::tell);
        ExitHook.during(
                () -> {
                    serve(server);
                    return true;
                },
                server::abandon);
    }

    private static void serve(RoomsServer server) {
        try (server) {
            server.serve(InheritedInput.open());
        } catch (IOException e) {
            throw new FatalException(ExitCode.UNEXPECTED, "cannot read standard input: " + e.getMessage(), e);
        }
    }

    private UnibusClient connect(ClientListener listener) {
        return rekeys.applyTo(peer.resolve().bus())
                .onlyNamedRooms()
                .listener(listener)
                .connect();
    }
}
