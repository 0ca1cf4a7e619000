package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.json.LineInput;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus send}: sends messages to a room. */
@Command(
        name = "send",
        description = {
            "Send a message to a room: the given text, a file, or each line of standard input.",
            "",
            "The command exits when the bus has accepted all messages or, in a room with history, when a quorum"
                    + " has stored them. A line that is too long or malformed is reported with its number. The other lines"
                    + " are sent, and the exit code is 2."
        },
        footer = {
            "",
            "Examples:",
            "  unibus send --identity alice.seed team.chat Hello, Bob",
            "  unibus send --identity ci.seed builds -- \"$TEXT\"",
            "  tail -f build.log | unibus send --identity ci.seed builds",
            "  unibus send --file chart.png --type image/png reports",
            "  unibus listen --json --until-end old | unibus send --json new"
        })
public final class SendCommand extends PeerCommand {
    private static final Pattern UTF_16_MARK = Pattern.compile("\\xff\\xfe|\\xfe\\xff");
    private static final String TOO_LONG =
            "a message has at most " + FrameMessage.MAX_BYTES + " bytes: send it in parts, or with `unibus file put`";

    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String roomName;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "TEXT",
            description = "The message; words are joined by a space.")
    private List<String> words = List.of();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Send the bytes of a file as one message. Pass - to read standard input.")
    private @Nullable String file;

    @Option(
            names = "--json",
            description =
                    "Read each line as a JSON object, as `unibus listen --json` prints it: text or data, and type.")
    private boolean json;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            converter = ArgumentConverters.ToMessageType.class,
            description = "Media type of the messages. Default: text/plain; application/octet-stream for a file.")
    private @Nullable MessageType type;

    @Option(names = "--wait", description = "Print the receipt of each message.")
    private boolean wait;

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    private boolean hasToldOfEncoding;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (Stream.of(!words.isEmpty(), file != null, json)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new ParameterException(
                    spec.commandLine(), "TEXT, --file and --json each say what to send: give one of them");
        }
        Optional<FrameMessage> single = singleMessage();
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        ReceiptQueue receipts = new ReceiptQueue(wait ? Optional.of(out()) : Optional.empty());
        try (UnibusClient bus =
                rekeys.applyTo(bus(identity, notices)).firstRoom(roomName).connect()) {
            BusRoom room = bus.room(roomName);
            if (type != null && !room.info().policy().encrypted()) {
                notices.tell("--type has no effect: a room without encryption carries only the bytes");
            }
            if (single.isPresent()) {
                receipts.add(1, room.publish(single.get().type(), single.get().bytes()));
                receipts.awaitAll();
            } else {
                sendLines(room, receipts, notices);
            }
        }
    }

    /** Returns the message that the arguments name; empty if the lines of standard input are the messages. */
    private Optional<FrameMessage> singleMessage() {
        if (file != null) {
            return Optional.of(FrameMessage.wrap(typeOr(MessageType.BYTES), read(file)));
        }
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of(FrameMessage.wrap(
                        typeOr(MessageType.TEXT), String.join(" ", words).getBytes(UTF_8)));
    }

    private MessageType typeOr(MessageType usual) {
        return type == null ? usual : type;
    }

    private static byte[] read(String file) {
        boolean isInput = file.equals("-");
        try (InputStream input = isInput ? InheritedInput.open() : new FileInputStream(file)) {
            byte[] bytes = new byte[FrameMessage.MAX_BYTES + 1];
            int length = input.readNBytes(bytes, 0, bytes.length);
            if (length > FrameMessage.MAX_BYTES) {
                throw new FatalException(
                        ExitCode.USAGE, (isInput ? "standard input" : file) + " is too long; " + TOO_LONG);
            }
            return Arrays.copyOf(bytes, length);
        } catch (IOException e) {
            throw new FatalException(ExitCode.USAGE, "--file cannot be read: " + e.getMessage(), e);
        }
    }

    private void sendLines(BusRoom room, ReceiptQueue receipts, StderrNotices notices) {
        LineInput lines = new LineInput(input(), json ? MessageJson.MAX_LINE_BYTES : FrameMessage.MAX_BYTES);
        long number = 0;
        long refused = 0;
        try {
            for (Optional<LineInput.Line> line = next(lines); line.isPresent(); line = next(lines)) {
                number++;
                try {
                    send(number, line.get(), room, receipts, notices);
                } catch (MalformedException | UnclearTextException e) {
                    notices.tell("line " + number + " is not sent: " + e.getMessage());
                    refused++;
                }
            }
            receipts.awaitAll();
        } catch (ClientException | FatalException e) {
            notices.tell("line " + receipts.firstUnconfirmed().orElse(Math.max(1, number))
                    + " and those after it may not have been sent");
            throw e;
        }
        if (refused > 0) {
            throw new FatalException(ExitCode.USAGE, "lines not sent: " + refused + " of " + number);
        }
    }

    private void send(long number, LineInput.Line line, BusRoom room, ReceiptQueue receipts, StderrNotices notices)
            throws UnclearTextException {
        if (line.isTooLong()) {
            throw new MalformedException("message", "it is too long; " + TOO_LONG);
        }
        byte[] bytes = readsText() ? checked(number, line.bytes(), notices) : line.bytes();
        if (!json) {
            receipts.add(number, room.publish(typeOr(MessageType.TEXT), bytes));
        } else if (!new String(bytes, UTF_8).isBlank()) {
            FrameMessage message = MessageJson.read(bytes, Optional.ofNullable(type));
            receipts.add(number, room.publish(message.type(), message.bytes()));
        }
    }

    /** Returns a line without its mark. Stray bytes, as logs have them, pass with one notice; the NULs of UTF-16 do not. */
    private byte[] checked(long number, byte[] line, StderrNotices notices) throws UnclearTextException {
        try {
            return TextInput.textOf(line).getBytes(UTF_8);
        } catch (UnclearTextException e) {
            if (number == 1 && UTF_16_MARK.matcher(new String(line, ISO_8859_1)).lookingAt()) {
                throw new FatalException(ExitCode.USAGE, "line 1 is not sent, nor any other: " + e.reason(), e);
            }
            if (json || new String(line, UTF_8).indexOf('\0') >= 0) {
                throw e;
            }
            if (!hasToldOfEncoding) {
                notices.tell("line " + number + " is sent unchanged, but " + e.reason());
                hasToldOfEncoding = true;
            }
            return line;
        }
    }

    private static Optional<LineInput.Line> next(LineInput lines) {
        try {
            return lines.nextText();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Returns whether the lines are text. Those of any other type keep their exact bytes. */
    private boolean readsText() {
        return json || typeOr(MessageType.TEXT).equals(MessageType.TEXT);
    }

    private InputStream input() {
        try {
            return readsText() ? TextInput.openLines(InheritedInput.open()) : InheritedInput.open();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static FatalException unreadable(IOException e) {
        return new FatalException(ExitCode.UNEXPECTED, "standard input cannot be read: " + e.getMessage(), e);
    }
}
