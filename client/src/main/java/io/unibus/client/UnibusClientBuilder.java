package io.unibus.client;

import io.unibus.client.call.OperationHook;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusLogin;
import io.unibus.client.internal.bus.BusTransport;
import io.unibus.client.internal.bus.NatsLink;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.client.internal.http.NodeWait;
import io.unibus.client.internal.profile.ProfilePlaces;
import io.unibus.client.internal.profile.ProfileText;
import io.unibus.client.internal.room.ClientEngine;
import io.unibus.client.internal.room.OperationPolicy;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.GuardedListener;
import io.unibus.client.internal.runtime.RequiredLibrary;
import io.unibus.client.internal.runtime.ThreadRuntime;
import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.client.internal.token.InviterAddress;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.internal.text.TypedUrl;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Builds a {@link UnibusClient}. Not thread-safe. */
public final class UnibusClientBuilder {
    private static final long DEFAULT_OUTBOX_BYTES = 8L << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LONGEST_DRAIN = Duration.ofDays(365);
    /** The time to wait for another process with the same identity to end. */
    private static final Duration STATE_TIMEOUT = Duration.ofSeconds(5);

    private final URI url;
    private final @Nullable Profile profile;
    private List<URI> others = List.of();
    private @Nullable Identity identity;
    private @Nullable Path stateDirectory;
    private boolean stateless;
    private boolean callsWait;
    private Optional<OperationHook> hook = Optional.empty();
    private Duration drainLimit = ClientEngine.DRAIN_LIMIT;
    private Duration nodeWait = Duration.ZERO;
    private boolean opensAll = true;
    private Optional<String> firstRoom = Optional.empty();
    private boolean rekeys = true;
    private Optional<SSLContext> tls = Optional.empty();
    private Set<BusTransport> transports = EnumSet.allOf(BusTransport.class);
    private List<X509Certificate> authorities = List.of();
    private Optional<Executor> threads = Optional.empty();
    private ClientListener listener = ClientListener.LOGGING;
    private long outboxBytes = DEFAULT_OUTBOX_BYTES;
    private OverflowPolicy overflow = OverflowPolicy.BLOCK;
    private SecureRandom random = new SecureRandom();

    UnibusClientBuilder(URI url) {
        this.url = url;
        this.profile = null;
    }

    UnibusClientBuilder(Profile profile) {
        this.url = profile.urls().get(0);
        this.profile = profile;
        this.identity = profile.identity();
        this.tls = profile.trust();
        this.authorities = profile.authorities();
    }

    /** Implements {@link UnibusClient#builder()}. */
    static UnibusClientBuilder of(ProfilePlaces environment) {
        Optional<Path> seed = environment.variable("UNIBUS_IDENTITY").map(Path::of);
        if (seed.isEmpty() || environment.hasProfile()) {
            return new UnibusClientBuilder(Profile.load(environment));
        }
        UnibusClientBuilder builder = new UnibusClientBuilder(urlIn(environment)).identity(seed.get());
        environment.variable("UNIBUS_CA").map(Path::of).ifPresent(builder::trust);
        environment.variable("UNIBUS_STATE").map(Path::of).ifPresent(builder::state);
        return builder;
    }

    private static URI urlIn(ProfilePlaces environment) {
        String url = environment.variable("UNIBUS_URL").orElse("").strip();
        try {
            return ProfileText.ofNode(URI.create(url));
        } catch (IllegalArgumentException e) {
            throw new IdentityException(
                    "UNIBUS_IDENTITY needs the URL of a node in UNIBUS_URL, like http://127.0.0.1:8420"
                            + TypedUrl.advice(url));
        }
    }

    /**
     * Sets the identity to the one in a file. What the client verifies is stored beside that file, unless configured
     * otherwise.
     *
     * @throws IdentityException when the file is missing, accessible to others, or holds no seed
     */
    public UnibusClientBuilder identity(Path seedFile) {
        identity = Identity.load(seedFile);
        if (stateDirectory == null) {
            stateDirectory = StateDirectory.pathBeside(seedFile);
        }
        return this;
    }

    /**
     * Adds other nodes of the cluster, which are asked when the first one is not ready at once. A connected client finds them
     * by itself.
     */
    public UnibusClientBuilder alsoAsk(URI... nodes) {
        others = List.of(nodes);
        return this;
    }

    /** Sets the identity to one in memory. Also call {@link #state} or {@link #stateless}. */
    public UnibusClientBuilder identity(Identity known) {
        identity = known;
        return this;
    }

    /** Stores what the client verifies in a directory, which processes of one identity can share. */
    public UnibusClientBuilder state(Path directory) {
        stateDirectory = directory;
        return this;
    }

    /** Stores nothing beyond the life of the process, as in a container: each room is trusted on first use. */
    public UnibusClientBuilder stateless() {
        stateless = true;
        return this;
    }

    /**
     * Sets the trusted authorities for the nodes' certificates, over HTTP and on the bus, instead of those of the Java
     * platform.
     */
    public UnibusClientBuilder trust(SSLContext context) {
        tls = Optional.of(context);
        authorities = List.of();
        return this;
    }

    /**
     * Trusts only the authorities in a PEM file, as {@code unibus ca} prints it, over HTTP and on the bus.
     *
     * @throws io.unibus.protocol.MalformedException when the file cannot be read or holds no certificate
     */
    public UnibusClientBuilder trust(Path authorities) {
        this.authorities = AuthorityFile.certificates(authorities);
        tls = Optional.of(AuthorityFile.trust(this.authorities));
        return this;
    }

    /**
     * Reaches the bus only at its own port. By default a client that does not reach that port uses {@code /bus} at the URL of
     * a node. Replaces {@link #onlyWebSocket}.
     */
    public UnibusClientBuilder onlyNatsPort() {
        transports = EnumSet.of(BusTransport.NATS);
        return this;
    }

    /** Reaches the bus only through {@code /bus} at the URL of a node. Replaces {@link #onlyNatsPort}. */
    public UnibusClientBuilder onlyWebSocket() {
        transports = EnumSet.of(BusTransport.WEBSOCKET);
        return this;
    }

    /**
     * Sets the executor for the handlers of messages. Those of calls and jobs always run on threads of the client. It must accept each task without waiting, and run it on another thread than the
     * one that calls it. The caller shuts it down after closing the client.
     */
    public UnibusClientBuilder executor(Executor executor) {
        threads = Optional.of(executor);
        return this;
    }

    /** Sets the listener for refused frames, failed handlers and the like. By default they are logged. */
    public UnibusClientBuilder listener(ClientListener told) {
        listener = told;
        return this;
    }

    /**
     * Limits the unsent messages of each room.
     *
     * @param bytes of messages, 8 MiB by default
     * @param policy the treatment of further messages; by default the caller waits
     */
    public UnibusClientBuilder outbox(long bytes, OverflowPolicy policy) {
        outboxBytes = bytes;
        overflow = policy;
        return this;
    }

    /**
     * Opens only the rooms that the program names with {@link UnibusClient#room} or creates, and reports nothing of others.
     * Rooms that were joined before stay closed, and invitations are neither listed nor accepted. For programs that do one
     * thing in one room, with an identity that is in many.
     */
    public UnibusClientBuilder onlyNamedRooms() {
        opensAll = false;
        return this;
    }

    /**
     * Opens a room while the client logs in, which saves a short program several round trips. {@link #connect} then fails if
     * {@link UnibusClient#room(String)} would, and the first call of that method with this name returns at once.
     *
     * @param name the room's subject, or its id
     */
    public UnibusClientBuilder firstRoom(String name) {
        firstRoom = Optional.of(name);
        return this;
    }

    /**
     * Leaves rekeys to the program, which {@link ClientListener#onRekeyDue} tells of them. By default, the client of an owner
     * rekeys its open rooms within seconds after a member has left or was revoked, and its messages wait for the new key.
     */
    public UnibusClientBuilder manualRekeys() {
        rekeys = false;
        return this;
    }

    /** Lets all calls {@linkplain CallRequest#waitForWorker wait for a worker}, unless their request says otherwise. */
    public UnibusClientBuilder waitForWorkers() {
        callsWait = true;
        return this;
    }

    /** Sets the hook around each outgoing and incoming call and job, for logs, metrics and traces. */
    public UnibusClientBuilder hook(OperationHook around) {
        hook = Optional.of(around);
        return this;
    }

    /**
     * Sets how long closing waits for running handlers and unsent messages, 5 s by default. The client takes no new calls or jobs
     * meanwhile. During {@link UnibusClient#run}, SIGTERM closes the client too.
     *
     * @throws IllegalArgumentException when the limit is negative or longer than 365 days
     */
    public UnibusClientBuilder drainOnClose(Duration limit) {
        if (limit.isNegative() || limit.compareTo(LONGEST_DRAIN) > 0) {
            throw new IllegalArgumentException("the time to drain must be from 0 to 365 days, not " + limit);
        }
        drainLimit = limit;
        return this;
    }

    /**
     * Lets {@link #connect()} try again for this long while no node answers or is ready. By default it fails at once.
     *
     * @throws IllegalArgumentException when the limit is negative
     */
    public UnibusClientBuilder waitForNode(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the time to wait for a node cannot be negative: " + limit);
        }
        nodeWait = limit;
        return this;
    }

    /**
     * Connects; see {@link UnibusClient#connect}.
     *
     * @throws IllegalStateException when the identity is missing, or neither {@link #state} nor {@link #stateless}
     *     applies
     */
    public UnibusClient connect() {
        RequiredLibrary.requireAll();
        Identity known = identity;
        if (known == null) {
            throw new IllegalStateException("an identity is missing: set one");
        }
        Path directory =
                stateDirectory == null && profile != null && !stateless ? profile.stateDirectory() : stateDirectory;
        if (directory == null && !stateless) {
            throw new IllegalStateException("a state directory is missing: set one, or choose a stateless client");
        }
        List<URI> own = profile == null ? List.of(url) : profile.urls();
        List<URI> urls = Stream.concat(own.stream(), others.stream()).toList();
        ControlPlaneClient control = ControlPlaneClient.of(
                new InviterAddress(urls, tls, authorities), known, CONNECT_TIMEOUT, REQUEST_TIMEOUT);
        control.persistOnceServed();
        BusLink.Connector bus = NatsLink.connector(
                new BusLogin(known, UnibusClientBuilder::warnOfForeignNonce),
                BusSubjects.inbox(known.endpoint()),
                tls,
                transports);
        return new NodeWait(nodeWait)
                .retry(() -> connect(
                        known, control, bus, openState(stateless ? null : directory), new ThreadRuntime(threads)));
    }

    private static ClientState openState(@Nullable Path directory) {
        if (directory == null) {
            ClientLog.info("nothing is stored: each room is trusted on first use");
            return new ClientState(new MemoryPins(), new TransientRoomMemory(), () -> {});
        }
        return StateDirectory.open(directory, STATE_TIMEOUT).state();
    }

    private static void warnOfForeignNonce() {
        ClientLog.warn("the bus asked to sign something that is not a nonce, and nothing was signed: do not trust"
                + " this node, and ask its operator");
    }

    /** Sets the source of sessions, instance keys and tickets, so that a simulation repeats its events. */
    UnibusClientBuilder random(SecureRandom source) {
        random = source;
        return this;
    }

    /** Connects through a control plane, a bus, a state and a clock that the caller provides, as a simulation does. */
    UnibusClient connect(
            Identity known,
            ControlPlaneClient control,
            BusLink.Connector bus,
            ClientState state,
            ClientRuntime runtime) {
        control.keepNodesIn(state);
        Rooms rooms = new Rooms(control, known, state);
        ClientEngine engine = new ClientEngine(new ClientEngine.Setup(
                EncryptedRoomCodec.FrameSigner.of(known.endpoint(), known::sign, random),
                rooms.changes(),
                rekeys ? Optional.of(rooms.changes()) : Optional.empty(),
                rooms.chains(),
                rooms.invitationStrings()::admit,
                control.routes(),
                bus,
                runtime,
                state.memory(),
                new GuardedListener(listener, runtime),
                outboxBytes,
                overflow,
                opensAll,
                state.release()));
        engine.start(firstRoom, rooms::find);
        return new UnibusClient(control, rooms, engine, new OperationPolicy(callsWait, hook), drainLimit);
    }
}
