package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.client.call.ServiceOffer;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice uses {@code unibus chat} in Chromium. The script has most of the assertions. */
class ChatPageIT {
    private static final String MARKUP = "<img src=x onerror=\"alert(1)\"><script>alert(2)</script> &amp; <b>b</b>";
    private static final String NAME = "<b>Eve</b> &lt;<img src=x>";

    @TempDir
    Path directory;

    @Test
    void ownerRunsARoomInThePageUntilItIsForged() throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat.mjs"));
        try (ServiceScene scene = new ServiceScene(directory)) {
            Process chat = scene.start("alice", "chat team --state " + directory.resolve("state"));
            IntStream.range(0, 120)
                    .mapToObj(i -> scene.bob.publish("m" + i))
                    .toList()
                    .forEach(CompletableFuture::join);
            CompletableFuture<String> rest = new CompletableFuture<>();
            scene.bob.serve(ServiceOffer.named("echo").description(MARKUP), call -> {
                call.send(call.text());
                call.reply(rest.get(HangLimit.SECONDS, TimeUnit.SECONDS));
            });
            Endpoint eve = Identity.create(directory.resolve("eve.seed")).endpoint();
            String link = chat.inputReader(UTF_8).readLine();
            assertThat(link).matches("http://127.0.0.1:\\d+/#token=\\w{64}&room=" + scene.alice.id());

            script.on("say markup", () -> scene.bob.publish(MARKUP).join())
                    .on("add Eve", () -> scene.alice.invite(eve, NAME))
                    .on("finish the answer", () -> rest.complete(" and the rest"))
                    .on("make Alice an admin with the handle taken", this::makeAliceAnAdmin)
                    .on("make Bob an owner in the store", this::makeEverybodyAnOwner)
                    .on("end the command", () -> {
                        chat.toHandle().destroy();
                        assertThat(ServiceScene.exitCode(chat)).as("SIGTERM").isEqualTo(143);
                    })
                    .run(link, MARKUP, NAME);
        }
    }

    private void makeAliceAnAdmin() {
        Endpoint alice = Identity.load(directory.resolve("alice.seed")).endpoint();
        CommandRun added =
                CommandRun.of("user add " + alice + " --handle taken --admin --data-dir " + directory.resolve("data"));
        assertThat(added.exitCode()).as(added.err()).isZero();
    }

    private void makeEverybodyAnOwner() throws SQLException {
        try (Connection store = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("data/unibus.db"));
                Statement statement = store.createStatement()) {
            assertThat(statement.executeUpdate("UPDATE members SET role = 'owner' WHERE role = 'member'"))
                    .isPositive();
        }
    }
}
