package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.Endpoint;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bob's room page, in Chromium, after the node's store has lost a change that he has seen. Leaves pictures in {@code target/browser}. */
class ChatAlarmsIT {
    private static final List<String> TABLES = List.of("rooms", "members", "sealed_keys", "links");

    @TempDir
    Path directory;

    @Test
    void roomWithoutTheChangeIsRolledBack() throws Exception {
        requireAlarm("rolled back", scene -> {});
    }

    @Test
    void roomWithAnotherChangeInItsPlaceIsForked() throws Exception {
        requireAlarm("forked", scene -> {
            CommandRun added =
                    scene.run("alice", "room invite team " + newcomer("carol") + " --state " + file("other"));
            assertThat(added.exitCode()).as("%s", added).isZero();
        });
    }

    private void requireAlarm(String word, Consumer<ServiceScene> afterTheLoss) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-alarms.mjs"));
        try (ServiceScene scene = new ServiceScene(directory);
                Connection store = DriverManager.getConnection("jdbc:sqlite:" + file("data/unibus.db"));
                Statement sql = store.createStatement()) {
            Process chat = scene.start("bob", "chat team --state " + file("state"));
            scene.alice.publish("Hello").join();
            for (String table : TABLES) {
                sql.execute("CREATE TEMP TABLE old_" + table + " AS SELECT * FROM " + table);
            }

            script.on("add Eve", () -> scene.alice.invite(newcomer("eve"), "Eve"))
                    .on("turn the store back", () -> {
                        restore(sql);
                        afterTheLoss.accept(scene);
                    })
                    .run(chat.inputReader(UTF_8).readLine(), word);
        }
    }

    private static void restore(Statement sql) throws SQLException {
        sql.execute("BEGIN IMMEDIATE");
        for (String table : TABLES) {
            sql.execute("DELETE FROM " + table);
            sql.execute("INSERT INTO " + table + " SELECT * FROM old_" + table);
        }
        sql.execute("COMMIT");
    }

    private Endpoint newcomer(String name) {
        return Identity.create(file(name + ".seed")).endpoint();
    }

    private Path file(String name) {
        return directory.resolve(name);
    }
}
