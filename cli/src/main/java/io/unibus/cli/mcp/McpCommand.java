package io.unibus.cli.mcp;

import io.unibus.cli.options.BaseCommand;
import picocli.CommandLine.Command;

/** {@code unibus mcp}: groups the commands for the Model Context Protocol. */
@Command(
        name = "mcp",
        description = "Share MCP servers through a room, or let an assistant take part in rooms.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {McpExposeCommand.class, McpConnectCommand.class, McpRoomsCommand.class},
        footer = {
            "",
            "Examples:",
            "  unibus mcp expose team.chat files -- ./file-server",
            "  unibus mcp connect team.chat files"
        })
public final class McpCommand extends BaseCommand {}
