package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.internal.bus.BusLogin;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.UUID;

/** The first admin of a bus with {@code enforce}, who lets the peers of a benchmark in. */
record BusAdmin(Profile profile) {
    static BusAdmin of(BenchmarkRun run, RunningBus bus) throws IOException, InterruptedException {
        return of(run, bus, bus.url());
    }

    /** Adds the admin as an operator does, on the node's host. */
    static BusAdmin of(BenchmarkRun run, RunningBus bus, URI url) throws IOException, InterruptedException {
        Path authority = bus.data().resolveSibling("ca.pem");
        Identity identity = Identity.create(authority.resolveSibling("admin.seed"));
        onHost(run, bus, "user.out", "user", "add", identity.endpoint().nkey(), "--handle", "admin", "--admin");
        onHost(run, bus, "ca.pem", "ca");
        return new BusAdmin(Profile.create(
                authority.resolveSibling("admin"),
                identity,
                List.of(url),
                url.getScheme().equals("https") ? AuthorityFile.certificates(authority) : List.of()));
    }

    private static void onHost(BenchmarkRun run, RunningBus bus, String output, String... words)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        run.root().resolve("bin/unibus").toString())
                .redirectOutput(bus.data().resolveSibling(output).toFile())
                .redirectError(bus.data().resolveSibling("admin.log").toFile());
        builder.command().addAll(List.of(words));
        builder.command().addAll(List.of("--data-dir", bus.data().toString()));
        ChildProcess.secondsOf(builder);
    }

    URI url() {
        return profile.urls().get(0);
    }

    ControlPlaneClient control(Identity caller) {
        return ControlPlaneClient.of(url(), caller, profile.trust());
    }

    Rooms roomsOf(Identity user) {
        return new Rooms(control(user), user);
    }

    Identity newUser() {
        Identity user = Identity.generate(new SecureRandom());
        Handle handle = new Handle("u" + UUID.randomUUID().toString().substring(0, 8));
        control(profile.identity()).addUser(new AddUserRequest(user.endpoint(), handle, UserRole.MEMBER));
        return user;
    }

    Profile newProfile(Path file) {
        return Profile.create(file, newUser(), profile.urls(), profile.authorities());
    }

    /** Returns the builder of a stateless client that begins at a node. */
    UnibusClientBuilder client(URI node, Identity user) {
        return UnibusClient.builder(node)
                .identity(user)
                .trust(profile.trust().orElseThrow())
                .stateless();
    }

    UnibusClientBuilder newClient() {
        return client(url(), newUser());
    }

    /** Connects bare jnats over TLS, as the admin. The caller closes the connection. */
    Connection connectBare(String server) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(server)
                .connectionTimeout(MessagePath.LIMIT)
                .sslContext(profile.trust().orElseThrow())
                .authHandler(new BusLogin(profile.identity(), () -> {}))
                .inboxPrefix(bareSubject("replies"))
                .dontForceFlushOnRequest()
                .build());
    }

    /** Returns a subject that bare connections may use without a room. */
    String bareSubject(String name) {
        return "_INBOX." + profile.identity().endpoint().nkey() + "." + name;
    }
}
