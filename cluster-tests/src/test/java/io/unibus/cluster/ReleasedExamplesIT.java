package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The examples of version 0.0 still work. They are copies of what was released, and so never change. */
final class ReleasedExamplesIT {
    private static final String TOUR_OF_README = """
            bin/unibus identity new alice.seed
            bin/unibus identity new bob.seed
            ALICE=$(bin/unibus identity show alice.seed)
            BOB=$(bin/unibus identity show bob.seed)

            bin/unibus user add "$ALICE" --handle alice --admin
            bin/unibus user add "$BOB" --handle bob
            bin/unibus user list

            bin/unibus room create --identity alice.seed team.chat
            ROOM=$(bin/unibus room list --identity alice.seed --json | sed 's/.*"room_id":"\\([^"]*\\)".*/\\1/')
            bin/unibus room invite --identity alice.seed "$ROOM" "$BOB"
            bin/unibus room members --identity bob.seed "$ROOM"

            curl -s -H "Unibus-Endpoint: $BOB" "http://127.0.0.1:8420/members/$BOB/rooms"
            bin/unibus room rekey --identity alice.seed "$ROOM"
            curl -s -H "Unibus-Endpoint: $BOB" "http://127.0.0.1:8420/rooms/$ROOM/keys/$BOB"
            """;

    private static final String WALK_OF_HTTP_API = """
            ALICE=$(unibus identity new alice.seed)
            BOB=$(unibus identity new bob.seed)
            unibus user add $ALICE --handle alice --admin

            curl -s -H "Unibus-Endpoint: $ALICE" http://127.0.0.1:8420/rooms \\
              -d '{"room_id": "news", "subject": "team.news", "policy": {"encrypted": false}}'

            curl -s -H "Unibus-Endpoint: $ALICE" http://127.0.0.1:8420/rooms/news/members \\
              -d '{"endpoint": "'$BOB'", "epoch": 1}'

            curl -s -H "Unibus-Endpoint: $BOB" http://127.0.0.1:8420/members/$BOB/rooms

            curl -s -X DELETE -H "Unibus-Endpoint: $ALICE" http://127.0.0.1:8420/rooms/news/members/$BOB

            curl -s -X POST -H "Unibus-Endpoint: $ALICE" http://127.0.0.1:8420/users/$ALICE/revoke   # 409 last-admin
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void tourEndsWithTheNewKeyOfAnEncryptedRoom() throws IOException {
        assertThat(outputOf(TOUR_OF_README))
                .as("the room that Bob discovers")
                .contains("\"subject\":\"team.chat\",\"epoch\":1,\"policy\":{\"encrypted\":true},\"role\":\"member\"")
                .as("his key after the rekey")
                .containsPattern("\"epoch\":2,\"endpoint\":\"U\\w{55}\",\"sealed_key\":\"[\\w-]{151}\"}$");
    }

    @Test
    void walkIsRefusedOnlyInItsLastStep() throws IOException {
        assertThat(outputOf(WALK_OF_HTTP_API))
                .contains("[{\"room_id\":\"news\",\"subject\":\"team.news\",\"epoch\":1,")
                .containsOnlyOnce("\"code\":")
                .contains("\"status\":409,\"code\":\"last-admin\"");
    }

    /** Runs a script beside the data directory of a new node, whose port replaces the default one. */
    private String outputOf(String script) throws IOException {
        Path directory = Files.createDirectory(scenario.directory("reader"));
        Path bin =
                Files.createSymbolicLink(directory.resolve("bin"), Unibus.root().resolve("bin"));
        URI url = scenario.aNode()
                .in(directory.resolve("unibus-data"))
                .start()
                .awaitReady()
                .http();
        ProcessBuilder shell = scenario.unibus().builder(List.of()).directory(directory.toFile());
        shell.environment().merge("PATH", bin.toString(), (path, first) -> first + File.pathSeparator + path);
        shell.command("bash", "-euo", "pipefail", "-c", script.replace("http://127.0.0.1:8420", url.toString()));

        Unibus.Result result = scenario.unibus().run(shell, HangLimit.DURATION);

        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
        return result.output();
    }
}
