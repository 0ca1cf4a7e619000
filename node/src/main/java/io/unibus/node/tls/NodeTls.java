package io.unibus.node.tls;

import io.unibus.cli.program.FatalException;
import io.unibus.cli.trust.PinnedTrust;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.TlsMode;
import io.unibus.store.thread.PeriodicService;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.inject.Inject;
import javax.inject.Singleton;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the certificate that this node shows to clients, over HTTP and on the bus, if TLS is on. It is available
 * after {@link #open}. Thread-safe; closed by whoever called {@link #watch}.
 */
@Singleton
public final class NodeTls implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeTls.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /**
     * The time before its expiry in which a certificate causes warnings: three weeks, of the twelve that ACME
     * certificates are valid.
     */
    private static final Duration WARNING_PERIOD = Duration.ofDays(21);

    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final NodeConfig config;
    private final InstantSource clock;
    private final SwappableKeyManager keys = new SwappableKeyManager();
    /**
     * The fingerprints of all certificates since the start. The bus may still use an earlier one until it has
     * reloaded.
     */
    private final Set<String> fingerprints = new CopyOnWriteArraySet<>();

    private final PeriodicService worker = new PeriodicService("certificate-watch", log);
    private volatile Runnable check = () -> {};

    private volatile @Nullable TlsPair present;
    private volatile Optional<CertificateRenewal> renewal = Optional.empty();
    private volatile Instant lastWarning = Instant.EPOCH;
    /**
     * The reason why the new certificate is not in use on the bus yet: a sentence, or an empty string before the first
     * attempt. Empty when it is in use everywhere.
     */
    private volatile Optional<String> pending = Optional.empty();

    @Inject
    public NodeTls(NodeConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
    }

    /**
     * The state of the certificate, for operators.
     *
     * @param problems sentences that also say what to do
     */
    public record Report(TlsMode mode, Instant expires, List<String> problems) {
        public Report {
            problems = List.copyOf(problems);
        }
    }

    /**
     * Reads the certificate from the operator's files, or has it issued.
     *
     * @param issuer creates a certificate for the given names and addresses, signed by the authority of the cluster
     * @throws FatalException when the operator's files cannot be used; the message says what to do
     */
    public void open(Function<Set<String>, TlsPair> issuer) {
        Set<String> hosts = CertificateHosts.ofNode(config);
        switch (config.tls().mode()) {
            case OFF -> {}
            case AUTO -> use(issuer.apply(hosts));
            case FILES -> {
                CertificateFiles files =
                        new CertificateFiles(config.tls().files().orElseThrow(), hosts, clock);
                CertificateFiles.Contents contents = files.read();
                use(files.check(contents));
                renewal = Optional.of(new CertificateRenewal(files, contents));
            }
        }
    }

    private void use(TlsPair pair) {
        fingerprints.add(pair.fingerprint());
        present = pair;
        keys.use(pair);
    }

    /**
     * Begins to check the operator's files every 5 seconds. A new certificate is used over HTTP at once.
     *
     * @param onRenewal is called on the thread of the watch after a renewal, and again until it throws nothing
     */
    public void watch(Runnable onRenewal) {
        renewal.ifPresent(files -> {
            check = () -> checkFiles(files, onRenewal);
            worker.repeat("the certificate", CHECK_INTERVAL, () -> CHECK_INTERVAL, check::run);
        });
    }

    /** Checks the files now, or after the check that is under way. */
    public void checkNow() {
        worker.execute(check);
    }

    /** Checks the files once. Logs exceptions, so that they do not end the watch. */
    private void checkFiles(CertificateRenewal files, Runnable onRenewal) {
        try {
            Optional<TlsPair> next = files.check();
            if (next.isPresent()) {
                use(next.get());
                log.info(
                        "a new certificate is in use; it expires on {}",
                        next.get().expires());
                pending = Optional.of("");
            }
            if (pending.isPresent()) {
                notifyRenewal(onRenewal);
            }
            present().flatMap(this::expiryWarning).ifPresent(this::warnDaily);
        } catch (RuntimeException e) {
            log.warn("cannot check the files of the certificate", e);
        }
    }

    private void notifyRenewal(Runnable onRenewal) {
        try {
            onRenewal.run();
            pending = Optional.empty();
        } catch (RuntimeException e) {
            String problem = "the new certificate is not in use everywhere yet, trying again: " + e.getMessage();
            if (!pending.equals(Optional.of(problem))) {
                log.warn(problem);
            }
            pending = Optional.of(problem);
        }
    }

    private void warnDaily(String expiryWarning) {
        Instant now = clock.instant();
        if (lastWarning.plus(WARNING_INTERVAL).isBefore(now)) {
            lastWarning = now;
            log.warn(expiryWarning);
        }
    }

    /** Returns the current certificate; empty without TLS, and before {@link #open}. */
    public Optional<TlsPair> present() {
        return Optional.ofNullable(present);
    }

    /** Returns the TLS context for servers in this process. It always uses the current certificate. */
    public Optional<SSLContext> serverContext() {
        if (!config.tls().isOn()) {
            return Optional.empty();
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keys}, null, null);
            return Optional.of(context);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    /**
     * Returns the TLS context for the node's own connections to its bus. It trusts exactly the certificates that this
     * node has used.
     */
    public Optional<SSLContext> ownTrust() {
        return config.tls().isOn() ? Optional.of(new PinnedTrust(fingerprints::contains).context()) : Optional.empty();
    }

    /** Returns the fingerprints by which commands on this host recognize the node; empty without TLS. */
    public List<String> fingerprints() {
        return List.copyOf(fingerprints);
    }

    public Optional<Report> report() {
        return present().map(pair -> new Report(config.tls().mode(), pair.expires(), problems(pair)));
    }

    private List<String> problems(TlsPair pair) {
        return Stream.of(
                        expiryWarning(pair),
                        renewal.flatMap(CertificateRenewal::problem),
                        pending.filter(problem -> !problem.isEmpty()))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<String> expiryWarning(TlsPair pair) {
        return config.tls()
                .files()
                .filter(files -> clock.instant().plus(WARNING_PERIOD).isAfter(pair.expires()))
                .map(files -> "the certificate expires on " + pair.expires() + ": renew " + files.certificate());
    }

    @Override
    public void close() {
        worker.close();
    }
}
