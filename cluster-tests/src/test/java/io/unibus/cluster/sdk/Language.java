package io.unibus.cluster.sdk;

import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A language that unibus has a library for. */
enum Language {
    JAVA,
    PYTHON,
    TYPESCRIPT;

    private static final Path DRIVERS = Unibus.root().resolve("cluster-tests/src/test/drivers");

    /** Returns the command of its {@link Driver}, without the profile. Skips the test if the machine lacks the language. */
    List<String> installDriver(Scenario scenario) throws IOException, InterruptedException {
        SdkTools tools = new SdkTools(scenario);
        return switch (this) {
            case JAVA -> JavaCommand.of(JavaDriver.class);
            case PYTHON -> {
                tools.assumePython();
                yield List.of("python3", DRIVERS.resolve("driver.py").toString());
            }
            case TYPESCRIPT -> {
                tools.installTypeScriptTools();
                tools.buildTypeScriptInto(scenario.directory("node_modules/unibus"));
                Path driver = Files.copy(DRIVERS.resolve("driver.mjs"), scenario.directory("driver.mjs"));
                yield List.of("node", driver.toString());
            }
        };
    }
}
