package io.unibus.cluster.platforms;

import io.unibus.client.From;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnibusClient;
import java.io.IOException;
import java.io.OutputStream;

/** A program with the Java library, which echoes calls and jobs until its input ends. */
final class WindowsBot {
    private WindowsBot() {}

    public static void main(String[] args) throws IOException {
        try (UnibusClient bus = UnibusClient.connect()) {
            bus.room("team").serve("echo", call -> call.reply(call.text()));
            bus.room("jobs").jobs().work("echo", job -> job.reply(job.text()));
            bus.room("team").subscribe(From.saved("bot"), message -> {});
            try {
                bus.room("team").subscribe(From.saved("Bot"), message -> {});
            } catch (StateDirectoryException e) {
                System.out.println(e.getMessage());
            }
            System.out.println("ready");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
