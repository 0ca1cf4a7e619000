package io.unibus.cli.file;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code unibus file list}: lists the files of a room. */
@Command(
        name = "list",
        description = "List the files of a room that you can read, and your unfinished uploads, oldest first.",
        footer = {"", "Examples:", "  unibus file list team.chat"})
final class FileListCommand extends FileRoomCommand {

    @Option(
            names = "--all",
            description =
                    "List all that takes space: also the files of jobs, the uploads of others, and files that you cannot read.")
    private boolean all;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    void run(RoomFiles files, Endpoint self) {
        Set<String> unexpired = files.list().stream().map(StoredFile::id).collect(Collectors.toSet());
        List<StoredFile> shown = files.listAll().stream()
                .filter(file -> all
                        || unexpired.contains(file.id())
                        || (file.kind() == StoredFile.Kind.UNFINISHED
                                && file.sender().equals(self)))
                .toList();
        if (json.isSet()) {
            out().println(PrintableText.ofJson(
                    JsonViews.list(shown, FileViews::file).toBytes()));
            return;
        }
        TextTable table = new TextTable("ID", "BYTES", "BY", "EXPIRES", "NAME");
        for (StoredFile file : shown) {
            table.row(
                    file.id(),
                    file.size(),
                    file.senderName()
                            .map(MemberName::value)
                            .orElse(file.sender().nkey()),
                    file.expiresAt()
                            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                            .orElse("-"),
                    file.name().isEmpty() ? "(" + JsonViews.word(file.kind()) + ")" : file.name());
        }
        table.print(out());
    }
}
