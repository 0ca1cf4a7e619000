package io.unibus.node.cli.peer;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.RoomMessage;
import io.unibus.client.RoomSubscription;
import io.unibus.client.UnibusClient;
import io.unibus.node.cli.options.ArgumentConverters;
import io.unibus.node.cli.terminal.PrintableText;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus listen}: prints the messages of a room. */
@Command(
        name = "listen",
        description = {
            "Print the messages of a room, one per line, until Ctrl-C.",
            "",
            "In an encrypted room, each message is shown with the sender's signed name, or else the sender's"
                    + " endpoint. Refused messages are reported on standard error."
        },
        footer = {
            "",
            "Examples:",
            "  unibus listen --identity bob.seed team.chat",
            "  unibus listen --from 1h --json ROOM | jq .text"
        })
public final class ListenCommand extends BusCommand {
    @Option(
            names = "--from",
            paramLabel = "PLACE",
            defaultValue = "now",
            converter = ArgumentConverters.ToStartPosition.class,
            description = {
                "Where to begin, in a room with history: now, saved (after the last printed message), all, or an"
                        + " age like 1h.",
                "Default: now."
            })
    @SuppressWarnings("NullAway.Init") // set by picocli
    private From from;

    @Option(names = "--json", description = "Print a JSON object for each message.")
    private boolean json;

    @Override
    void run(UnibusClient bus, BusRoom room, StderrNotices notices) {
        AtomicReference<@Nullable RuntimeException> end = new AtomicReference<>();
        notices.onEnd((ended, reason) -> {
            if (ended.equals(room.id())) {
                end.set(reason);
                bus.stop();
            }
        });
        CompletableFuture<RoomSubscription> subscription = new CompletableFuture<>();
        subscription.complete(room.subscribe(from, message -> {
            if (!print(message)) {
                subscription.join().close(); // first, or the message would count as printed
                bus.stop();
            }
        }));
        spec.commandLine()
                .getErr()
                .println("listening to " + room.subject() + " as " + bus.endpoint() + "; Ctrl-C ends it");
        spec.commandLine().getErr().flush();
        bus.run();
        RuntimeException reason = end.get();
        if (reason != null) {
            throw reason;
        }
    }

    /** Prints a message. Returns whether the output has taken it. */
    private boolean print(RoomMessage message) {
        out().println(
                        json
                                ? new String(
                                        JsonWriter.object(fields -> write(message, fields)), StandardCharsets.UTF_8)
                                : line(message));
        return !out().checkError() && !System.out.checkError();
    }

    private static String line(RoomMessage message) {
        String sender = message.senderName()
                .map(MemberName::value)
                .or(() -> message.sender().map(Endpoint::nkey))
                .orElse("(unsigned)");
        String text =
                message.type().equals(MessageType.TEXT) || message.sender().isEmpty()
                        ? message.text()
                        : "(" + message.bytes().length + " bytes of " + message.type() + ")";
        return PrintableText.of(sender) + ": " + PrintableText.of(text);
    }

    private static void write(RoomMessage message, JsonWriter json) {
        json.field("room_id", message.room().value());
        json.field("id", message.id());
        message.sender().ifPresent(sender -> json.field("sender", sender.nkey()));
        message.senderName().ifPresent(name -> json.field("sender_name", name.value()));
        json.field("mine", message.isMine());
        json.field("sent_at", message.sentAt().toString());
        message.position().ifPresent(position -> json.field("position", position));
        json.field("replay", message.isReplay());
        json.field("type", message.type().value());
        if (message.type().equals(MessageType.TEXT) || message.sender().isEmpty()) {
            json.field("text", message.text());
        } else {
            json.field("data", Base64.getUrlEncoder().withoutPadding().encodeToString(message.bytes()));
        }
    }
}
