package io.unibus.cli.file;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.chain.MemberName;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus file list}: lists the files of a room. */
@Command(
        name = "list",
        description = "List the files of a room that you can read, oldest first.",
        footer = {"", "Examples:", "  unibus file list team"})
final class FileListCommand extends FileRoomCommand {

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    void run(RoomFiles files) {
        if (json.isSet()) {
            out().println(PrintableText.ofJson(
                    JsonViews.list(files.list(), FileViews::file).toBytes()));
            return;
        }
        TextTable table = new TextTable("ID", "BYTES", "BY", "EXPIRES", "NAME");
        for (StoredFile file : files.list()) {
            table.row(
                    file.id(),
                    file.size(),
                    file.senderName()
                            .map(MemberName::value)
                            .orElse(file.sender().nkey()),
                    file.expiresAt()
                            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                            .orElse("-"),
                    file.name());
        }
        table.print(out());
    }
}
