package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.client.RoomMessage;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import java.util.Arrays;

/** The ways in which {@code unibus listen} prints a message. */
enum OutputFormat {
    TEXT,
    TEXT_WITH_SUBJECT,
    JSON,
    RAW,
    RAW_WITHOUT_NEWLINE;

    /** Returns all that is printed for a message. */
    byte[] render(Subject subject, RoomMessage message) {
        return switch (this) {
            case TEXT -> line(text(message).getBytes(UTF_8));
            case TEXT_WITH_SUBJECT -> line((subject + " " + text(message)).getBytes(UTF_8));
            case JSON ->
                line(PrintableText.ofJson(MessageJson.write(subject, message)).getBytes(UTF_8));
            case RAW -> line(raw(message));
            case RAW_WITHOUT_NEWLINE -> raw(message);
        };
    }

    private static byte[] raw(RoomMessage message) {
        return TerminalProbe.isTerminal(TerminalProbe.OUTPUT)
                ? PrintableText.ofLines(message.bytes()).getBytes(UTF_8)
                : message.bytes();
    }

    private static String text(RoomMessage message) {
        String sender = message.senderName()
                .map(MemberName::value)
                .or(() -> message.sender().map(Endpoint::nkey))
                .orElse("(unsigned)");
        String content = MessageJson.isText(message)
                ? PrintableText.of(message.bytes())
                : message.file()
                        .map(file -> "(file " + PrintableText.of(file.name()) + ", " + file.size() + " bytes, id "
                                + file.id() + ")")
                        .orElseGet(() -> "(" + message.bytes().length + " bytes of " + message.type() + ")");
        return PrintableText.of(sender) + ": " + content;
    }

    private static byte[] line(byte[] content) {
        byte[] line = Arrays.copyOf(content, content.length + 1);
        line[content.length] = '\n';
        return line;
    }
}
