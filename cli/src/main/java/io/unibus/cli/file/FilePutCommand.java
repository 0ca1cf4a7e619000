package io.unibus.cli.file;

import io.unibus.cli.call.StandardInput;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TransferProgress;
import io.unibus.client.file.ContentSpool;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.gateway.view.FileViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus file put}: stores a file. */
@Command(
        name = "put",
        description = {
            "Store a file, announce it in the room, and print its id.",
            "",
            "If the command was stopped, run it again within a day to resume."
        },
        footer = {
            "",
            "Examples:",
            "  unibus file put team.chat report.pdf --keep 720h",
            "  unibus file put team.chat - --name logs.tar < logs.tar"
        })
final class FilePutCommand extends FileRoomCommand {

    @Parameters(index = "1", paramLabel = "FILE", description = "The file, or - for standard input.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name that members see. Default: the file's own, or stdin.")
    private @Nullable String name;

    @Option(names = "--type", paramLabel = "TYPE", description = "Its media type. Default: guessed from the name.")
    private @Nullable String type;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description =
                    "How long it stays, like 720h. Default: 168h, or the age of the room's history if that is longer.")
    private @Nullable Duration keep;

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    void run(RoomFiles files, Endpoint self) throws IOException {
        boolean isInput = file.equals(STANDARD_STREAM);
        if (!isInput && Files.isDirectory(file)) {
            throw new IOException(file + " is a directory: pack it first, for example with tar");
        }
        if (!isInput && Files.isRegularFile(file)) {
            put(files, FileUpload.of(file));
            return;
        }
        try (InputStream in = isInput ? StandardInput.open(err()) : Files.newInputStream(file);
                ContentSpool spool = new ContentSpool()) {
            in.transferTo(spool);
            put(
                    files,
                    FileUpload.of(isInput ? "stdin" : String.valueOf(file.getFileName()), spool.size(), spool::open));
        }
    }

    private void put(RoomFiles files, FileUpload source) {
        FileUpload upload = source.journal(peer().state().get().resolve("uploads"));
        upload = name == null ? upload : upload.name(name);
        upload = type == null ? upload : upload.type(new MessageType(type));
        upload = keep == null ? upload : upload.keep(keep);
        StoredFile stored;
        try (TransferProgress progress = progressOf(upload.size())) {
            stored = files.put(upload.progress(progress));
        }
        out().println(json.isSet() ? PrintableText.ofJson(FileViews.file(stored).toBytes()) : stored.id());
    }
}
