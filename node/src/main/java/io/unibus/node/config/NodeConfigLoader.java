package io.unibus.node.config;

import io.unibus.cli.value.ByteSize;
import io.unibus.cli.value.TypedDuration;
import io.unibus.client.internal.host.TypedPath;
import io.unibus.embeddednats.DebugMode;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.host.HostNames;
import io.unibus.protocol.MalformedException;
import io.unibus.streams.file.FileLimits;
import io.unibus.streams.history.HistoryLimits;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/** Converts option values into a {@link NodeConfig}, and collects all problems instead of stopping at the first. */
public final class NodeConfigLoader {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    private static final Pattern HOST_PORT = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[^:\\[\\]\\s]+):(\\d{1,5})");

    private static final Pattern HTTP_NAME = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9.-]{1,253})(:\\d{1,5})?");

    /** Stands for any longer limit, whose nanoseconds would overflow. */
    private static final Duration LONGEST_TIME = Duration.ofDays(36_500);

    private static final String FALLBACK_NAME = "unibus";

    private final OptionValues values;
    private final List<String> problems;
    private boolean problemOnCommandLine;

    private NodeConfigLoader(OptionValues values) {
        this.values = values;
        this.problems = new ArrayList<>(values.problems());
        this.problemOnCommandLine = values.isProblemOnCommandLine();
    }

    /**
     * Validates the values of all options.
     *
     * @throws ConfigurationException with all problems at once
     */
    public static NodeConfig load(OptionValues values) {
        return new NodeConfigLoader(values).load();
    }

    private NodeConfig load() {
        Path dataDir = option(NodeOption.DATA_DIR, Path.of("unibus-data"), Path::of)
                .toAbsolutePath()
                .normalize();
        HostPort http = option(NodeOption.HTTP, new HostPort("127.0.0.1", 8420), NodeConfigLoader::clientAddress);
        HostPort nats = option(NodeOption.NATS, new HostPort("127.0.0.1", 4222), NodeConfigLoader::clientAddress);
        Map<FeatureFlag, NodeConfig.EffectiveState> features = featureStates();
        StoreKind store = stateOf(FeatureFlag.DECENTRALIZED, features).equals("on") ? StoreKind.KV : StoreKind.SQLITE;
        Optional<NodeConfig.ClusterConfig> cluster = cluster(store);
        NodeConfig config = new NodeConfig(
                dataDir,
                option(NodeOption.NAME, hostName(), NodeConfigLoader::name),
                http,
                listOption(NodeOption.HTTP_NAMES, name -> httpName(name.toLowerCase(Locale.ROOT))),
                option(NodeOption.BUS_ORIGINS, List.of(), WebOrigin::parseList),
                option(NodeOption.ADMIN, defaultAdminListener(http), text -> Optional.of(loopbackAddress(text))),
                option(NodeOption.METRICS_TOKEN, Optional.empty(), text -> Optional.of(BearerToken.in(Path.of(text)))),
                nats,
                listOption(NodeOption.NATS_NAMES, name -> natsName(name.toLowerCase(Locale.ROOT))),
                BusAuth.parse(stateOf(FeatureFlag.BUS_AUTH, features)),
                tls(features),
                option(NodeOption.CLUSTER_KEY, dataDir.resolve("cluster.key"), NodeConfigLoader::keyFile)
                        .toAbsolutePath(),
                cluster,
                store,
                replicas(cluster),
                option(NodeOption.NEW_CLUSTER, false, NodeConfigLoader::parseBoolean),
                option(NodeOption.OP_TIMEOUT, Duration.ofSeconds(2), NodeConfigLoader::duration),
                option(NodeOption.BOOTSTRAP_TIMEOUT, Duration.ofMinutes(2), NodeConfigLoader::duration),
                option(NodeOption.AUTHZ_MAX_STALENESS, Duration.ofSeconds(2), NodeConfigLoader::durationOrZero),
                historyLimits(),
                new FileLimits(
                        option(NodeOption.FILE_MAX_BYTES, 10L << 30, ByteSize::parse),
                        limit(NodeOption.USER_MAX_FILE_BYTES, ByteSize::parse),
                        NodeOption.FILE_MAX_BYTES.flag(),
                        NodeOption.USER_MAX_FILE_BYTES.flag()),
                userLimits(),
                option(NodeOption.DISK_REPAIR, true, NodeConfigLoader::isAutomatic),
                backup(),
                debugMode(),
                option(NodeOption.LOG_LEVEL, Level.INFO, NodeConfigLoader::logLevel),
                option(NodeOption.LOG_FORMAT, false, NodeConfigLoader::isJson),
                features);
        boolean insecure = option(NodeOption.INSECURE, false, NodeConfigLoader::parseBoolean);
        if (!insecure) {
            requireUnexposed(NodeOption.HTTP, http, config);
            requireUnexposed(NodeOption.NATS, nats, config);
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(problems, problemOnCommandLine);
        }
        return config;
    }

    private Optional<NodeConfig.ClusterConfig> cluster(StoreKind store) {
        Optional<OptionValues.Given> given = values.get(NodeOption.CLUSTER);
        String name = option(NodeOption.CLUSTER_NAME, "unibus", NodeConfigLoader::name);
        List<HostPort> routes = listOption(NodeOption.ROUTES, NodeConfigLoader::fixedHostPort);
        if (given.isEmpty()) {
            values.get(NodeOption.ROUTES)
                    .ifPresent(alone -> problem(
                            alone,
                            "it is for a node of a cluster: give the cluster address of this node"
                                    + " with --cluster"));
            return Optional.empty();
        }
        if (store != StoreKind.KV) {
            problem(given.get(), "a node of a cluster keeps its records in the cluster's buckets: give --store kv");
        }
        if (values.get(NodeOption.ROUTES).isEmpty()) {
            problem(given.get(), "give the cluster addresses of all nodes with --routes");
        }
        NodeConfig.ClusterConfig cluster = new NodeConfig.ClusterConfig(
                name,
                option(NodeOption.CLUSTER, new HostPort("127.0.0.1", 6222), NodeConfigLoader::fixedHostPort),
                routes);
        values.get(NodeOption.ROUTES)
                .filter(own -> !routes.isEmpty() && cluster.others().isEmpty())
                .ifPresent(own -> problem(own, "it names only this node: a cluster has at least two"));
        return Optional.of(cluster);
    }

    private int replicas(Optional<NodeConfig.ClusterConfig> cluster) {
        int replicas = option(
                NodeOption.REPLICAS,
                cluster.map(NodeConfigLoader::defaultReplicas).orElse(1),
                NodeConfigLoader::replicaCount);
        if (cluster.isEmpty() && replicas > 1) {
            values.get(NodeOption.REPLICAS)
                    .ifPresent(given ->
                            problem(given, "a single node keeps one copy: give --cluster and --routes for more"));
        }
        return replicas;
    }

    /**
     * Returns an odd number, because an even one survives no more losses. It is never below 3: the routes may name only
     * some of the nodes.
     */
    private static int defaultReplicas(NodeConfig.ClusterConfig cluster) {
        int nodes = cluster.others().size() + 1;
        return nodes >= 5 ? 5 : 3;
    }

    private HistoryLimits historyLimits() {
        long ownBytes = option(NodeOption.HISTORY_MAX_BYTES, 10L << 30, ByteSize::parse);
        return new HistoryLimits(
                ownBytes,
                option(NodeOption.HISTORY_STREAMS, 64, text -> text.equals("0") ? 0 : count(text)),
                option(NodeOption.SHARED_HISTORY_MAX_BYTES, ownBytes, ByteSize::parse));
    }

    private UserLimits userLimits() {
        return new UserLimits(
                limit(NodeOption.USER_MAX_ROOMS, NodeConfigLoader::count),
                limit(NodeOption.USER_MAX_HISTORY_BYTES, ByteSize::parse),
                limit(NodeOption.USER_MAX_CHANGES, NodeConfigLoader::count));
    }

    private OptionalLong limit(NodeOption option, ToLongFunction<String> parse) {
        return option(
                option,
                OptionalLong.empty(),
                text -> text.equalsIgnoreCase("unlimited")
                        ? OptionalLong.empty()
                        : OptionalLong.of(parse.applyAsLong(text)));
    }

    private Optional<BackupConfig> backup() {
        Duration every = option(NodeOption.BACKUP_EVERY, Duration.ofHours(6), NodeConfigLoader::interval);
        int keep = option(NodeOption.BACKUP_KEEP, 28, NodeConfigLoader::count);
        if (values.get(NodeOption.BACKUP_DIR).isEmpty()) {
            Stream.of(NodeOption.BACKUP_EVERY, NodeOption.BACKUP_KEEP)
                    .flatMap(option -> values.get(option).stream())
                    .forEach(given -> problem(given, "no backups are made without --backup-dir DIR: give that too"));
            return Optional.empty();
        }
        Path directory = option(NodeOption.BACKUP_DIR, Path.of(""), Path::of);
        return Optional.of(new BackupConfig(directory.toAbsolutePath().normalize(), every, keep));
    }

    private <T> List<T> listOption(NodeOption option, Function<String, T> parse) {
        return option(
                option,
                List.of(),
                text -> Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .map(parse)
                        .distinct()
                        .toList());
    }

    private <T> T option(NodeOption option, T defaultValue, Function<String, T> parse) {
        Optional<OptionValues.Given> given = values.get(option);
        if (given.isEmpty()) {
            return defaultValue;
        }
        try {
            return parse.apply(given.get().text());
        } catch (IllegalArgumentException e) {
            problem(given.get(), "\"" + given.get().text() + "\" is not valid: " + e.getMessage());
            return defaultValue;
        }
    }

    /** Ignores a final slash only if the key exists, so that a node which has written it there still starts. */
    private static Path keyFile(String text) {
        return Files.exists(Path.of(text)) ? Path.of(text) : TypedPath.toFile(text);
    }

    private void problem(OptionValues.Given given, String text) {
        problems.add(given.source() + ": " + text);
        problemOnCommandLine |= given.onCommandLine();
    }

    private void requireUnexposed(NodeOption option, HostPort address, NodeConfig config) {
        ExposureRule.objection(address, config.busAuth(), config.tls().isOn())
                .ifPresent(objection -> values.get(option).ifPresent(given -> problem(given, objection)));
    }

    private TlsConfig tls(Map<FeatureFlag, NodeConfig.EffectiveState> features) {
        TlsMode byFlag = stateOf(FeatureFlag.BUS_TLS, features).equals("on") ? TlsMode.AUTO : TlsMode.OFF;
        TlsMode mode = option(NodeOption.TLS, byFlag, TlsMode::parse);
        Optional<Path> certificate = tlsFile(NodeOption.TLS_CERT, mode);
        Optional<Path> key = tlsFile(NodeOption.TLS_KEY, mode);
        if (mode == TlsMode.FILES && (certificate.isEmpty() || key.isEmpty())) {
            values.get(NodeOption.TLS)
                    .ifPresent(given -> problem(
                            given,
                            "name the certificate with --tls-cert FILE and its key with --tls-key FILE, or give --tls"
                                    + " auto for one that the node makes"));
        }
        return new TlsConfig(mode, certificate.flatMap(first -> key.map(second -> new TlsConfig.Files(first, second))));
    }

    private Optional<Path> tlsFile(NodeOption option, TlsMode mode) {
        Optional<OptionValues.Given> given = values.get(option);
        if (given.isPresent() && mode != TlsMode.FILES) {
            problem(
                    given.get(),
                    "it is used only with --tls files, but --tls is " + mode
                            + ": change --tls, or leave this option out");
            return Optional.empty();
        }
        return given.map(file -> option(option, Path.of(""), Path::of).toAbsolutePath());
    }

    private DebugMode debugMode() {
        try {
            return DebugMode.parse(values.environment(DebugMode.VARIABLE).orElse(null));
        } catch (IllegalArgumentException e) {
            problems.add(e.getMessage());
            return DebugMode.OFF;
        }
    }

    private Map<FeatureFlag, NodeConfig.EffectiveState> featureStates() {
        Map<FeatureFlag, NodeConfig.EffectiveState> states = new EnumMap<>(FeatureFlag.class);
        for (FeatureFlag flag : FeatureFlag.values()) {
            states.put(flag, new NodeConfig.EffectiveState(flag.defaultState(), "default"));
        }
        values.get(NodeOption.FEATURE_FLAGS).ifPresent(given -> applyFlags(given, states));
        StoreKind store = option(NodeOption.STORE, StoreKind.SQLITE, NodeConfigLoader::storeKind);
        values.get(NodeOption.STORE)
                .ifPresent(given -> states.put(
                        FeatureFlag.DECENTRALIZED,
                        new NodeConfig.EffectiveState(store == StoreKind.KV ? "on" : "off", given.source())));
        BusAuth busAuth = option(NodeOption.BUS_AUTH, BusAuth.ENFORCE, BusAuth::parse);
        values.get(NodeOption.BUS_AUTH)
                .ifPresent(given -> states.put(
                        FeatureFlag.BUS_AUTH, new NodeConfig.EffectiveState(busAuth.toString(), given.source())));
        values.get(NodeOption.TLS)
                .ifPresent(given -> states.put(
                        FeatureFlag.BUS_TLS,
                        new NodeConfig.EffectiveState(given.text().equals("off") ? "off" : "on", given.source())));
        return states;
    }

    private void applyFlags(OptionValues.Given file, Map<FeatureFlag, NodeConfig.EffectiveState> states) {
        try {
            FeatureFlags flags = FeatureFlags.read(Path.of(file.text()));
            for (FeatureFlag flag : FeatureFlag.values()) {
                flags.get(flag)
                        .ifPresent(declared ->
                                states.put(flag, new NodeConfig.EffectiveState(declared.state(), file.text())));
            }
        } catch (NoSuchFileException e) {
            problems.add(file.source() + ": there is no file " + file.text());
        } catch (IOException e) {
            problems.add(file.source() + ": " + file.text() + " cannot be read: " + e.getMessage());
        } catch (MalformedException e) {
            problems.add(file.source() + ": " + file.text() + ": " + e.getMessage());
        }
    }

    private static String stateOf(FeatureFlag flag, Map<FeatureFlag, NodeConfig.EffectiveState> features) {
        return Objects.requireNonNull(features.get(flag)).state();
    }

    /** Checks a name in the form that requests have in the field {@code Host}: in lower case, without spaces. */
    private static String httpName(String text) {
        if (!HTTP_NAME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "it must be names like bus.example or bus.example:8443, with commas; a URL cannot have one with an underscore");
        }
        return text;
    }

    private static HostPort natsName(String text) {
        HostPort address = clientAddress(text);
        if (address.port() == 0 || address.isWildcard() || !isInUrl(address)) {
            throw new IllegalArgumentException(
                    "it must be addresses to connect to, like bus.example:4222, with commas");
        }
        return address;
    }

    private static boolean isInUrl(HostPort address) {
        try {
            URI url = new URI("nats://" + address);
            return url.getUserInfo() == null && url.getPort() == address.port();
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Parses an address that clients get in a URL. */
    private static HostPort clientAddress(String text) {
        HostPort address = hostPort(text);
        if (address.host().contains("_")) {
            throw new IllegalArgumentException(
                    "a URL cannot have a host name with an underscore: give the host's address, or another name");
        }
        return address;
    }

    private static HostPort hostPort(String text) {
        Matcher matcher = HOST_PORT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("it must be HOST:PORT, such as 127.0.0.1:8420 or [::1]:8420");
        }
        String host = matcher.group(1);
        return new HostPort(
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host, Integer.parseInt(matcher.group(2)));
    }

    /**
     * Returns the default of {@code --admin}: a free port of loopback when {@code http} is not reachable through
     * loopback, or has public names. With such names, a request from loopback may be a forwarded one.
     */
    private Optional<HostPort> defaultAdminListener(HostPort http) {
        boolean includesLoopback = LoopbackAddresses.contains(http) || http.isWildcard();
        return includesLoopback && values.get(NodeOption.HTTP_NAMES).isEmpty()
                ? Optional.empty()
                : Optional.of(new HostPort("127.0.0.1", 0));
    }

    private static HostPort loopbackAddress(String text) {
        HostPort address = hostPort(text);
        if (!LoopbackAddresses.contains(address)) {
            throw new IllegalArgumentException(
                    "it serves without TLS, so it must be a loopback address, such as 127.0.0.1:9420");
        }
        return address;
    }

    private static HostPort fixedHostPort(String text) {
        HostPort address = hostPort(text);
        if (address.port() == 0) {
            throw new IllegalArgumentException("the other nodes must know the port: it cannot be 0");
        }
        return address;
    }

    private static StoreKind storeKind(String text) {
        return Arrays.stream(StoreKind.values())
                .filter(kind -> kind.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it must be sqlite or kv"));
    }

    private static int replicaCount(String text) {
        if (!text.matches("[1-5]")) {
            throw new IllegalArgumentException("it must be a number from 1 to 5; 3 survives the loss of any one node");
        }
        return Integer.parseInt(text);
    }

    private static int count(String text) {
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("it must be a whole number from 1 to 999999999");
        }
        return Integer.parseInt(text);
    }

    private static Duration interval(String text) {
        return TypedDuration.parse(text)
                .filter(time -> time.toSeconds() > 0 && time.toDays() < 1_000_000)
                .orElseThrow(() -> new IllegalArgumentException(
                        "it must be a time from 1s to 999999d, such as 90s, 30m, 6h or 1d"));
    }

    private static Duration durationOrZero(String text) {
        return text.equals("0")
                ? Duration.ZERO
                : TypedDuration.parse(text).filter(Duration::isZero).orElseGet(() -> duration(text));
    }

    private static Duration duration(String text) {
        Duration time = TypedDuration.parse(text)
                .filter(given -> !given.isZero())
                .orElseThrow(
                        () -> new IllegalArgumentException("it must be a time above zero, such as 500ms, 2s or 1m"));
        return time.compareTo(LONGEST_TIME) < 0 ? time : LONGEST_TIME;
    }

    private static String name(String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException("a name has 1 to 63 letters, digits, - and _");
        }
        return text;
    }

    private static Level logLevel(String text) {
        return Arrays.stream(Level.values())
                .filter(level -> level != Level.TRACE
                        && level.toString().toLowerCase(Locale.ROOT).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it must be error, warn, info or debug"));
    }

    private static boolean isJson(String text) {
        return switch (text) {
            case "json" -> true;
            case "text" -> false;
            default -> throw new IllegalArgumentException("it must be text or json");
        };
    }

    private static boolean isAutomatic(String text) {
        return switch (text) {
            case "auto" -> true;
            case "manual" -> false;
            default -> throw new IllegalArgumentException("it must be auto or manual");
        };
    }

    private static boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw new IllegalArgumentException("it must be true or false");
        };
    }

    /** Returns the host's name without its domain, changed to a valid node name if necessary. */
    private static String hostName() {
        String name = HostNames.name().orElse(FALLBACK_NAME);
        String label = name.replaceFirst("\\..*", "").replaceAll("[^A-Za-z0-9_-]", "-");
        return NAME.matcher(label).matches() ? label : FALLBACK_NAME;
    }
}
