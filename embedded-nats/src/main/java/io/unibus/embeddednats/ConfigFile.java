package io.unibus.embeddednats;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Writes the configuration file of a server's children. Thread-safe. */
final class ConfigFile {
    private final ServerConfig config;

    /** Writes the file of the latest child with other routes. The server refuses a reload that changes its port or its store. */
    private Consumer<List<HostPort>> writer = routes -> {};

    ConfigFile(ServerConfig config) {
        this.config = config;
    }

    /** Writes the file for a child that is about to start; see {@link ConfigText#render}. */
    synchronized void write(RunDirectory files, int clientPort, long maxStore) {
        writer = routes ->
                PrivateFiles.write(files.configFile(), ConfigText.render(config, routes, files, clientPort, maxStore));
        writer.accept(config.routes());
    }

    /**
     * Replaces the routes in the file, if the child has read it. One that starts must find all of them, since their number sets the
     * quorum of a new store.
     */
    synchronized void replaceRoutes(List<HostPort> routes, BooleanSupplier isReady) {
        if (!isReady.getAsBoolean()) {
            throw new IllegalStateException("the server is not ready");
        }
        writer.accept(routes);
    }
}
