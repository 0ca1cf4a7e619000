package io.unibus.embeddednats;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The paths of a running server's files, all in one directory that the caller chose. */
record RunDirectory(Path root) {
    static final String LOCK_NAME = "nats-server.lock";

    Path configFile() {
        return root.resolve("nats-server.conf");
    }

    Path routeCertificate() {
        return root.resolve("nats-server.routes.crt");
    }

    Path routeKey() {
        return root.resolve("nats-server.routes.key");
    }

    Path routeAuthority() {
        return root.resolve("nats-server.routes.ca.crt");
    }

    Path clientCertificate() {
        return root.resolve("nats-server.clients.crt");
    }

    Path clientKey() {
        return root.resolve("nats-server.clients.key");
    }

    /** Returns whether the key of the client certificate exists, as it does while a child uses one. */
    boolean hasClientTls() {
        return Files.exists(clientKey());
    }

    Path pidFile() {
        return root.resolve("nats-server.pid");
    }

    Path portsDirectory() {
        return root.resolve("nats-server.ports");
    }

    /**
     * Returns the ports of the child with that pid, once its listeners are open. The file proves that this child holds
     * these addresses.
     */
    Optional<ListenPorts> listeners(long pid) {
        try {
            return ListenPorts.parse(Files.readString(portsDirectory().resolve("nats-server_" + pid + ".ports")));
        } catch (IOException notYetThere) {
            return Optional.empty();
        }
    }

    /**
     * Deletes the files that a killed child leaves behind. The name of the ports file contains a pid, which a later
     * child may get again.
     */
    void removeChildFiles() {
        try {

            for (Path file : List.of(
                    pidFile(), routeCertificate(), routeKey(), routeAuthority(), clientCertificate(), clientKey())) {
                Files.deleteIfExists(file);
            }
            if (Files.isDirectory(portsDirectory())) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(portsDirectory(), "*.ports")) {
                    for (Path file : files) {
                        Files.deleteIfExists(file);
                    }
                }
            }
        } catch (IOException e) {
            throw PrivateFiles.unusable("remove old files from", root, e);
        }
    }
}
