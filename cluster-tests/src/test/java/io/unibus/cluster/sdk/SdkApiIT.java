package io.unibus.cluster.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ApiList;
import io.unibus.client.ApiManual;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Holds what the user docs show of the libraries in {@code sdk} to their committed lists. Starts no node. */
final class SdkApiIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void pythonKeepsWhatWasReleasedAndIsListed() throws IOException {
        tools.assumePython();

        assertListed(
                "python.txt",
                ApiManual.read("python", "sdk/python/examples", ".py"),
                tools.run(SdkTools.PYTHON, "python3", "-m", "tests.list_api"));
    }

    @Test
    void typeScriptKeepsWhatWasReleasedAndIsListed() throws IOException, InterruptedException {
        tools.installTypeScriptTools();
        tools.run(
                SdkTools.TYPESCRIPT,
                "node_modules/.bin/tsc",
                "--ignoreConfig",
                "--noCheck",
                "--outDir",
                "build/api",
                "test/list-api.ts");

        assertListed(
                "typescript.txt",
                ApiManual.read("ts|js", "sdk/typescript/examples", ".ts"),
                tools.run(SdkTools.TYPESCRIPT, "node", "--no-warnings", "build/api/list-api.js"));
    }

    private static void assertListed(String list, ApiManual manual, String printed) throws IOException {
        SortedMap<String, SortedSet<String>> api = new TreeMap<>();
        for (String line : printed.lines().toList()) {
            assertThat(line).as("a name and a fact").contains("\t");
            String[] words = line.split("\t", 2);
            api.computeIfAbsent(words[0], name -> new TreeSet<>()).add(words[1]);
        }
        ApiList.assertListed(list, api, manual.shownOf(api));
    }
}
