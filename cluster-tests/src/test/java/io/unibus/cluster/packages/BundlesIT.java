package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BrowserScript;
import io.unibus.cluster.Await;
import io.unibus.cluster.DevRun;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.MarkdownPage;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Builds the packages that contain a Java runtime, installs them, and uses them where no other Java can be found. */
final class BundlesIT {
    private static final int FIRST_JDK_WITH_CACHE = 25;
    private static final String PYTHON_BOT = """
            import asyncio, unibus.testing
            async def answer(call):
                return "pong"
            async def main():
                with unibus.testing.TestBus() as bus:
                    async with bus.room("chat", "bot") as (room,), room.serve("ask", answer):
                        print((await room.request("ask", "ping")).text)
            asyncio.run(main())
            """;

    private static final String FORTY_JOBS = """
            import asyncio, unibus.testing
            async def answer(job):
                return "done"
            async def main():
                with unibus.testing.TestBus() as bus:
                    async with bus.queue("jobs", "worker") as (queue,), queue.work("answer", answer):
                        for _ in range(40):
                            await (await queue.submit("answer", "")).result()
            asyncio.run(main())
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void pipAndNpmInstallAllThatABotNeeds(@TempDir Path directory) throws Exception {
        Path project = Files.createDirectory(directory.resolve("my project"));
        Path jdk = tools.newestJdk();
        tools.buildBundles(project, jdk.toString());
        Files.writeString(project.resolve("bot.py"), PYTHON_BOT);

        withoutJava(project, "python -m pip install --no-index --find-links . --target site unibus");
        withoutJava(project, "npm install --offline --no-audit --prefix . ./unibus-*.tgz");

        assertEachPackageHasTheManual(project);
        assertThat(withoutJava(project, "python bot.py")).contains("pong");
        String smoke = "python '" + Unibus.root().resolve("packaging/smoke/smoke.py") + "'";
        assertThat(withoutJava(project, "PATH=$PWD/site/bin:$PATH " + smoke)).contains("ok blocking", "ok port");
        assertThat(withoutJava(project, smoke + " --npm .")).contains("ok file", "ok port");
        assertThat(project.resolve("node_modules/unibus/bundle/runtime/legal/java.sql"))
                .isNotEmptyDirectory();
        String source = tools.featureOf(jdk) >= FIRST_JDK_WITH_CACHE ? "shared objects file" : "file:";
        for (String command : new String[] {"site/bin/unibus", "node_modules/.bin/unibus"}) {
            assertThat(withoutJava(
                            project, "UNIBUS_JAVA_OPTS=-Xlog:class+load " + command + " version | grep cli.Main"))
                    .contains("Main source: " + source);
        }

        if (tools.featureOf(jdk) >= FIRST_JDK_WITH_CACHE) {
            assertFirstJobsAreCompiled(project);
        }

        approveFirstJob(
                project, "tasks.py", GuideShell.block("tutorial.md", "python", "job.ask"), "../site/bin/unibus");
        approveFirstJob(
                project, "tasks.mts", GuideShell.block("tutorial.md", "ts", "job.ask"), "../node_modules/.bin/unibus");
    }

    /** Asserts that Java still takes the methods to compile from the cache. By itself, it would wait for 400 calls. */
    private void assertFirstJobsAreCompiled(Path project) throws IOException {
        Files.writeString(project.resolve("jobs.py"), FORTY_JOBS);

        withoutJava(project, "UNIBUS_JAVA_OPTS=-Xlog:jit+compilation=debug:file=compiled-%p.txt python jobs.py");

        assertThat(withoutJava(project, "grep -h 'QueueLedger::apply ' compiled-*.txt"))
                .as("the quick compiler's tier without profiles")
                .containsPattern(" 2 +io.unibus");
    }

    /** Runs one file in an empty directory, and clicks its job to the end. */
    private void approveFirstJob(Path project, String file, String tasks, String command) throws Exception {
        BrowserScript clicks = BrowserScript.install(Path.of("src/test/browser/first-job.mjs"));
        Path empty = Files.createTempDirectory(project, "first job");
        Files.writeString(empty.resolve(file), tasks);
        DevRun dev = DevRun.start(
                scenario,
                shellWithoutJava(project, "exec %1$s dev -- %1$s work %2$s".formatted(command, file))
                        .directory(empty.toFile()));

        clicks.run(dev.awaitLink());

        dev.stop();
        Await.until(
                "the end of all processes",
                HangLimit.DURATION,
                () -> Proc.touching(empty).isEmpty());
    }

    private void assertEachPackageHasTheManual(Path project) throws IOException {
        withoutJava(project, "python -m zipfile --extract unibus-*-any.whl small && tar -xzf small.tgz -C small");

        assertThat(MarkdownPage.read(project.resolve("README.md")).deadLinks()).isEmpty();
        for (String parent : List.of(".", "site/unibus", "node_modules/unibus", "small/unibus", "small/package")) {
            Path manual = project.resolve(parent).resolve("docs");
            assertThat(List.of(
                            "guides/agents.md",
                            "source/sdk/python/examples/answer.py",
                            "source/sdk/typescript/examples/ask.ts"))
                    .allSatisfy(file -> assertThat(manual.resolve(file)).isRegularFile());
            assertThat(MarkdownPage.deadLinksBelow(manual)).as(parent).isEmpty();
        }
    }

    /** Runs a script. A launcher without a runtime of its own would fail, since {@code JAVA_HOME} has no Java. */
    private String withoutJava(Path project, String script) {
        return tools.run(shellWithoutJava(project, script).directory(project.toFile()));
    }

    private static ProcessBuilder shellWithoutJava(Path project, String script) {
        return new ProcessBuilder(
                "env",
                "-i",
                "PATH=" + SdkTools.pinned("python").getParent() + ":/usr/bin:/bin",
                "HOME=" + project,
                "JAVA_HOME=" + project,
                "PYTHONPATH=" + project.resolve("site"),
                "sh",
                "-c",
                script);
    }
}
