package io.unibus.cli.gateway;

import io.unibus.cli.options.PeerOptions;
import io.unibus.cli.peer.RekeyOption;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.loopback.LoopbackAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code unibus chat}: serves the room page to a browser on this machine. */
@Command(
        name = "chat",
        description = {
            "Read and write in your rooms in a browser.",
            "",
            "Prints a link that works once, and serves the page until Ctrl-C. The page comes from this program, not from"
                    + " a node, and holds no key of yours."
        },
        footer = {"", "Examples:", "  unibus chat", "  unibus chat team.chat --no-browser --http 127.0.0.1:8422"})
public final class ChatCommand extends PageCommand {
    @Parameters(arity = "0..1", paramLabel = "ROOM", description = "The room to show first: its subject or its id.")
    private @Nullable String room;

    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    @Override
    public void run() {
        LoopbackAddress address = LoopbackListener.address(http);
        try (ChatPage page = ChatPage.start(address, Optional.ofNullable(room), this::connect)) {
            ExitHook.during(
                    () -> {
                        announce(page.link());
                        page.awaitEnd();
                        return true;
                    },
                    page::disconnect);
        }
    }

    private UnibusClient connect(ClientListener listener) {
        return rekeys.applyTo(options.resolve().bus()).listener(listener).connect();
    }
}
