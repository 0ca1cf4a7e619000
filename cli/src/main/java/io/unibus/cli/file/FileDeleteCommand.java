package io.unibus.cli.file;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.file.RoomFiles;
import io.unibus.protocol.Endpoint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus file delete}: deletes a file. */
@Command(
        name = "delete",
        description = "Delete a file. Only its sender and the room's owners may.",
        footer = {"", "Examples:", "  unibus file delete team.chat report.pdf"})
final class FileDeleteCommand extends FileRoomCommand {

    @Parameters(index = "1", paramLabel = "NAME|ID", description = FILE_HELP)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String nameOrId;

    @Override
    void run(RoomFiles files, Endpoint self) {
        files.delete(nameOrId);
        out().println("deleted " + PrintableText.of(nameOrId));
    }
}
