package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cluster.Await;
import io.unibus.cluster.Command;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a shared gateway with a program in another container, which has only the socket's directory in common with it. */
final class GatewaySidecarIT {
    /** A script that runs the worker as a user of the group in its argument. The gateway cannot see its {@code /run}. */
    private static final String CONTAINER = """
            mount -t tmpfs tmpfs /run
            mount -t tmpfs tmpfs /usr/lib/jvm
            cp -R "$PYTHONPATH/unibus" worker.py /run
            chmod -R a+rX /run
            mkdir /run/app
            mount --bind app /run/app
            key=$(find "$XDG_CONFIG_HOME" -type f -name 'default*' -print -quit)
            cd /run
            setpriv --reuid 12345 --regid 12345 --groups "$1" \
                env -i PATH=/usr/bin UNIBUS_GATEWAY=/run/app/unibus.sock python3 worker.py "${key:?}"
            """;

    private static final String WORKER = """
            import asyncio, os, pathlib, shutil, sys
            import unibus

            assert not shutil.which("java") and not os.access(sys.argv[1], os.R_OK)

            async def main():
                async with unibus.connect() as bus:
                    room = await bus.room("team.jobs")

                    async def report(job):
                        pathlib.Path("report.txt").write_text(job.text.upper())
                        return (await room.files.put("report.txt")).id

                    async with room.work("report", report) as service:
                        print("working", flush=True)
                        await service.run()

            asyncio.run(main())
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void onlyTheGroupWorksThroughTheSocket() throws IOException {
        String problem = Command.problemOf(List.of("unshare", "--mount", "/usr/bin/python3", "--version"));
        assumeTrue(problem.isEmpty(), "this test needs root and the system's Python: " + problem);
        GuideShell shell = new GuideShell(scenario);
        shell.joinNewBus("--bus-auth", "enforce");
        Files.writeString(shell.home().resolve("container.sh"), CONTAINER);
        Files.writeString(shell.home().resolve("worker.py"), WORKER);
        shell.type("mkdir -m 755 app; unibus room create team.jobs --queue");
        shell.start("unibus gateway --socket app/unibus.sock --socket-group 23456");
        Await.until(
                "the socket", GuideShell.LIMIT, () -> Files.exists(shell.home().resolve("app/unibus.sock")));
        String inGroup = "unshare --net --pid --kill-child --mount-proc sh -eu container.sh ";

        assertThat(shell.type("! " + inGroup + "34567 2>&1")).contains("Permission denied", "--socket-group");

        GuideShell.Background worker = shell.start(inGroup + "23456");
        worker.awaitPrinted("working");
        String file = shell.type("unibus job submit team.jobs report --wait week 12");
        assertThat(shell.type("unibus file get team.jobs -o - " + file)).isEqualTo("WEEK 12");
        worker.process().destroyForcibly(); // unshare ignores SIGTERM
        shell.stopAll();
    }
}
