package io.unibus.cli.file;

import io.unibus.cli.call.ReplyPrinter;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TransferProgress;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus file get}: downloads a file. */
@Command(
        name = "get",
        description = {
            "Download a file, and print its path.",
            "",
            "It appears when it is complete and verified. If the command was stopped, run it again to resume."
        },
        footer = {
            "",
            "Examples:",
            "  unibus file get team.chat report.pdf",
            "  unibus file get team.chat report.pdf -o latest.pdf"
        })
final class FileGetCommand extends FileRoomCommand {

    @Parameters(index = "1", paramLabel = "NAME|ID", description = FILE_HELP)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String nameOrId;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "A file to write or replace, a directory, or - for standard output. In a directory, nothing is replaced. Default: the current directory.")
    private Path output = Path.of(".");

    @Override
    void run(RoomFiles files, Endpoint self) throws IOException {
        StoredFile file = files.find(nameOrId);
        if (output.equals(STANDARD_STREAM)) {
            ReplyPrinter.printWhole(files.open(file.id()));
            return;
        }
        if (Files.exists(output) && !Files.isDirectory(output) && !Files.isRegularFile(output)) { // a pipe or a device
            try (InputStream in = files.open(file.id());
                    OutputStream out = Files.newOutputStream(output)) {
                in.transferTo(out);
            }
            return;
        }
        Path saved;
        try (TransferProgress progress = progressOf(file.size())) {
            saved = files.download(file.id(), output, progress);
        }
        out().println(PrintableText.of(saved.toString()));
    }
}
