package io.unibus.cli.file;

import io.unibus.cli.call.BusRoomCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.cli.terminal.TransferProgress;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.file.RoomFiles;
import io.unibus.gateway.view.FileViews;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;

/** A command about the files of one room. */
abstract class FileRoomCommand extends BusRoomCommand {

    static final String FILE_HELP =
            "A file's id, or its name. Of one sender's files with that name, it means the newest.";
    static final Path STANDARD_STREAM = Path.of("-");

    abstract void run(RoomFiles files, Endpoint self) throws IOException;

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        inRoom(identity, notices(), (bus, room) -> {
            try {
                run(room.files(), identity.endpoint());
            } catch (IOException e) {
                throw failure(e);
            } catch (UncheckedIOException e) {
                throw failure(Objects.requireNonNull(e.getCause()));
            }
        });
    }

    private static RuntimeException failure(IOException cause) {
        return cause.getCause() instanceof ClientException ofClient
                ? ofClient
                : new FatalException(ExitCode.UNEXPECTED, PrintableText.of(FileViews.explain(cause)), cause);
    }

    /** Returns a progress line, which only a terminal shows. The caller closes it. */
    final TransferProgress progressOf(long size) {
        TransferProgress progress = new TransferProgress();
        if (TerminalProbe.isTerminal(TerminalProbe.ERROR)) {
            progress.showFileOn(err(), size);
        }
        return progress;
    }
}
