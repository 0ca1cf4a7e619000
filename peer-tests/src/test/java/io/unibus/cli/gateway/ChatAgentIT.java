package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.job.IncomingJob;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice talks in Chromium to the scripted agent of the examples, which Bob runs. The script has most of the assertions. */
class ChatAgentIT {
    /** Takes the file for the output, and then a command whose last word is a profile. */
    private static final String WORKER =
            "for profile; do :; done; export UNIBUS_PROFILE=\"$profile\" PYTHONPATH=../sdk/python/src;"
                    + " exec python3 -B ../sdk/python/examples/agents/scripted.py >>\"$0\" 2>&1";

    @Test
    void conversationOutlivesAReloadAndAKilledWorker(@TempDir Path directory) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-agent.mjs"));
        Path output = directory.resolve("worker.log");
        try (ServiceScene scene = new ServiceScene()) {
            BusRoom queue = scene.queue("team.jobs", 16 << 20);
            queue.jobs().work("ponder", ChatAgentIT::ponder);
            Process worker = startWorker(scene, output);
            Process chat = scene.start("alice", "chat team.jobs --state " + directory.resolve("state"));

            script.on("kill the worker", () -> ServiceScene.exitCode(worker.destroyForcibly()))
                    .on("start a worker", () -> startWorker(scene, output))
                    .run(chat.inputReader(UTF_8).readLine());

            assertThat(Files.readString(output)).containsOnlyOnce("Paid ").contains("Paid 48.00 EUR for order 17");
        }
    }

    private static Process startWorker(ServiceScene scene, Path output) throws IOException {
        return scene.startBy(List.of("sh", "-c", WORKER, output.toString()), "bob", "gateway");
    }

    /** Answers without being an agent. The slow answer ends only by its cancellation. */
    private static void ponder(IncomingJob job) throws InterruptedException {
        if (job.text().equals("Take your time")) {
            job.emit("**Well**, let me");
            new CountDownLatch(1).await(HangLimit.SECONDS, TimeUnit.SECONDS);
        }
        job.reply("At once");
    }
}
