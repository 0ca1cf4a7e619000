package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.protocol.frame.MessageType;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice, who is no admin, reads in Chromium what was written and what has happened. The script has the assertions. */
class ChatTextIT {
    private static final MessageType MARKDOWN = new MessageType("text/markdown");

    @Test
    void pageShowsTextAsWrittenAndClaimsNothingFalse(@TempDir Path state) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-text.mjs"));
        try (ServiceScene scene = new ServiceScene()) {
            scene.queue("work", 16 << 20).jobs().work("repeat", job -> job.reply(job.text()));
            scene.bob.serve(
                    "print", call -> call.send(MessageType.BYTES, call.text().getBytes(UTF_8)));
            scene.bob.serve("format", call -> call.send(MARKDOWN, call.text().getBytes(UTF_8)));
            scene.bob.serve("unescape", call -> call.send(call.text().translateEscapes()));
            scene.bob.serve("count", call -> {
                for (int line = 0; line < 2_205; line++) {
                    call.send(MessageType.BYTES, "%099d\n".formatted(line).getBytes(UTF_8));
                }
            });
            Process chat = scene.start("alice", "chat team --state " + state);

            script.on("end the command", () -> {
                        chat.toHandle().destroy();
                        ServiceScene.exitCode(chat);
                    })
                    .run(chat.inputReader(UTF_8).readLine());
        }
    }
}
