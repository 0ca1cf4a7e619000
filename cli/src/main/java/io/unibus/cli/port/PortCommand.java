package io.unibus.cli.port;

import io.unibus.cli.options.BaseCommand;
import picocli.CommandLine.Command;

/** {@code unibus port}: groups the commands for ports. */
@Command(
        name = "port",
        description = "Reach a server, such as a database, through a room.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {PortExposeCommand.class, PortConnectCommand.class},
        footer = {
            "",
            "Examples:",
            "  unibus port expose team.chat db 127.0.0.1:5432",
            "  unibus port connect team.chat db --listen 127.0.0.1:15432"
        })
public final class PortCommand extends BaseCommand {}
