/**
 * Runs a bundled {@code nats-server} as a supervised child process: no installation, no container, no NATS client.
 *
 * <pre>{@code
 * Path data = Path.of("data");
 * InstalledBinary binary = NatsBinary.bundled().installInto(data.resolve("bin"));
 * ServerConfig config = ServerConfig.builder("my-server")
 *         .clients(new HostPort("127.0.0.1", 0))
 *         .jetStream(data.resolve("jetstream"))
 *         .account(new NatsAccount("APP", true, List.of(NatsUser.password("app", Secret.of("s3cret")))))
 *         .build();
 * try (NatsServer server = NatsServer.builder(binary, config, data)
 *         .probeLogin(ProbeLogin.password("app", Secret.of("s3cret")))
 *         .build()) {
 *     server.start(Duration.ofSeconds(10)); // returns when this child has answered a query
 *     connect("nats://" + server.clientAddress());
 * }
 * }</pre>
 *
 * <p>Guarantees on Linux:
 * <ul>
 * <li>The child ends within a second of the JVM, however the JVM ended.
 * <li>Two servers never run on one run directory.
 * <li>A child that fails is restarted as {@link io.unibus.embeddednats.RestartPolicy} says, but never after a planned stop.
 * <li>A suspended child is killed at once, and none runs until the server is resumed.
 * <li>Only the own child and those left over from earlier runs are ever sent signals.
 * <li>A JetStream store that holds streams is never moved from a standalone server into a cluster, nor out of its cluster.
 * </ul>
 *
 * <p>Not guaranteed: on other systems a child can outlive a killed JVM until the next start, which ends it. "Ready" means
 * that this server answers; in a cluster it does not mean that there is a quorum.
 *
 * <p><b>The child's end: parent-death signal, guard, and a search at start.</b> After {@code kill -9} of the JVM, its
 * {@code nats-server} must end: it does not lock its store, and a second one would damage it. It should still hand over
 * its leaderships, so its end begins with TERM. The gate, the parent-death signal, the guard and a search at the next
 * start ensure this. The guard also keeps the child's output open; otherwise SIGPIPE would end the child at its first
 * log line, before the handover.
 *
 * <p>There is one more small process. Even a paused child is gone within a second. No process gets a signal unless its
 * pid, start time and executable all match.
 */
@NullMarked
package io.unibus.embeddednats;

import org.jspecify.annotations.NullMarked;
