package io.unibus.cli.file;

import io.unibus.cli.options.BaseCommand;
import picocli.CommandLine.Command;

/** {@code unibus file}: groups the commands for files. */
@Command(
        name = "file",
        description = {"Send and fetch files. They wait on the nodes, encrypted, for members who are away."},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {FilePutCommand.class, FileGetCommand.class, FileListCommand.class, FileDeleteCommand.class},
        footer = {"", "Examples:", "  unibus file put team.chat report.pdf", "  unibus file get team.chat report.pdf"})
public final class FileCommand extends BaseCommand {}
