package io.unibus.cli.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands refuse an option that their kind of port would ignore. */
final class HttpPortOptionsIT {
    @Test
    void optionsMustFitThePort(@TempDir Path directory) {
        try (ServiceScene scene = new ServiceScene()) {
            for (String service : List.of("tcp/db", "a2a/agent")) {
                scene.bob.serve(service, call -> {});
            }
            Map.of(
                            "connect team db --token-file " + directory.resolve("token"),
                            "is a TCP port",
                            "connect team agent --balance",
                            "leave out --balance",
                            "connect team agent --any-origin",
                            "leave out --any-origin",
                            "expose team agent 127.0.0.1:1 --a2a",
                            "must be a URL",
                            "expose team web http://127.0.0.1:1/?key=1",
                            "cannot have a query")
                    .forEach((words, advice) -> assertThat(
                                    scene.run("alice", "port " + words).err())
                            .contains(advice));
        }
    }
}
