package io.unibus.node.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of {@code unibus node}. The parser and {@code --help} are generated from this table, and a test compares
 * {@code docs/reference/configuration.md} with it. Each option is also an environment variable and a key of the configuration
 * file. {@link NodeConfigLoader#load} validates the values.
 *
 * <p>A new option needs a constant here; its value in {@code NodeConfig}, parsed in {@code NodeConfigLoader} and tested
 * in {@code NodeConfigTest}; its row in {@code docs/reference/configuration.md}, with the same words and in the same order as in
 * {@code NodeOption}. The default is a text in {@code NodeOption} and a value in {@code NodeConfigLoader}: compare them
 * in {@code NodeConfigTest#defaultsAreThoseOfTheTable}. A class with an {@code @Inject} constructor can take the
 * {@code NodeConfig}; another gets the value from its {@code @Provides} method, as {@code ControlPlane} does in
 * {@code ControlModule}. What must apply earlier, such as logging, is called in {@code NodeCommand}.
 * {@code ServerParts}, in the tests of {@code node.http}, also calls the constructor of {@code NodeConfig}.
 */
public enum NodeOption {
    DATA_DIR("DIR", "./unibus-data", "Directory for all data of the node; one node per directory."),
    NAME("NAME", "the host's name", "Name of the node, unique in its cluster: letters, digits, - and _."),
    HTTP("HOST:PORT", "127.0.0.1:8420", "Address on which the HTTP control plane listens; port 0 chooses a free port."),
    HTTP_NAMES(
            "HOST[:PORT],...",
            "none",
            "Host names that clients use in HTTP requests instead of the address of --http, for example behind a"
                    + " proxy."),
    BUS_ORIGINS("ORIGIN,...", "none", "Other sites whose pages may connect to /bus, such as https://app.example."),
    ADMIN(
            "HOST:PORT",
            "a free port of 127.0.0.1 with --http-names, or if --http excludes loopback",
            "Second HTTP address for this host only, on loopback and without TLS: for status, metrics and"
                    + " commands. With it, --http shows status and metrics to nobody without a key or token."),
    METRICS_TOKEN(
            "FILE",
            "none",
            "File of mode 0600 with a token that permits reading /metrics, for example by Prometheus on another host."),
    NATS("HOST:PORT", "127.0.0.1:4222", "Address at which peers connect to the bus; port 0 chooses a free port."),
    NATS_NAMES(
            "HOST:PORT,...",
            "none",
            "Addresses at which others reach the port of --nats, for example through a port mapping."),
    CLUSTER(
            "HOST:PORT",
            "none: a single node",
            "Address at which the other nodes of the cluster connect to this one; needs --store kv."),
    ROUTES("HOST:PORT,...", "none", "The --cluster addresses of all nodes of the cluster; may include this node."),
    CLUSTER_NAME(
            "NAME", "unibus", "Beginning of the name that a new cluster gives itself. Other nodes learn the name."),
    CLUSTER_KEY("FILE", "DATA/cluster.key", "Secret shared by the nodes of a cluster; a single node creates its own."),
    STORE("sqlite|kv", "sqlite", "Where rooms and users are stored: in one file, or in replicated buckets of the bus."),
    REPLICAS(
            "1..5",
            "1 alone, 3 in a cluster, 5 if --routes has five nodes or more",
            "How many nodes keep a copy of each bucket; with --store kv."),
    NEW_CLUSTER(
            "",
            "false",
            "Create a new cluster although nodes of --routes are missing; refused if a node that answers has"
                    + " served before."),
    BUS_AUTH(
            "off|soft|enforce",
            "enforce",
            "How callers are authenticated: enforce admits only users who prove their identity; off believes the name"
                    + " that a caller gives; soft does too, but counts callers without proof."),
    TLS(
            "off|auto|files",
            "off",
            "Encrypts --http and --nats: auto with a certificate that the node creates, files with your own."),
    TLS_CERT("FILE", "none", "With --tls files: PEM file with the certificate and its intermediate certificates."),
    TLS_KEY("FILE", "none", "With --tls files: PEM file with the private key of that certificate."),
    INSECURE("", "false", "Allow --http and --nats to listen beyond loopback without authentication or without TLS."),
    OP_TIMEOUT("TIME", "2s", "Time limit of one operation on the store, such as 500ms, 2s or 1m."),
    BOOTSTRAP_TIMEOUT(
            "TIME", "120s", "Time limit for the start of the replicated store, including the wait for other nodes."),
    AUTHZ_MAX_STALENESS(
            "TIME",
            "2s",
            "How long decisions may rely on the last confirmation by a quorum; 0 confirms each decision."),
    HISTORY_MAX_BYTES(
            "SIZE",
            "10G",
            "Maximum total size of all queues and of the histories that have their own stream, such as 500M or 10G. Each"
                    + " counts with its maximum size."),
    HISTORY_STREAMS(
            "N", "64", "Number of histories that get their own stream. Further histories of up to 64M share streams."),
    SHARED_HISTORY_MAX_BYTES(
            "SIZE",
            "as --history-max-bytes",
            "Maximum total size of the histories that share streams. Each counts with the bytes that it stores."),
    FILE_MAX_BYTES(
            "SIZE",
            "10G",
            "Maximum total size of the stored files of all rooms; a file that would exceed it is refused."),
    USER_MAX_ROOMS("N", "unlimited", "Most rooms of a user who is no admin."),
    USER_MAX_HISTORY_BYTES("SIZE", "unlimited", "Maximum total size of the histories of such a user's rooms."),
    USER_MAX_FILE_BYTES("SIZE", "unlimited", "Maximum total size of the files that such a user has stored."),
    USER_MAX_CHANGES("N", "unlimited", "Most new rooms, invitations and rekeys of such a user in a minute."),
    DISK_REPAIR(
            "auto|manual",
            "auto",
            "Whether a node of a cluster copies a damaged replica again by itself, or only at `unibus verify --repair`."
                    + " With manual, it still does so at a start or to protect a whole replica, and keeps the original."),
    BACKUP_DIR("DIR", "none", "Directory for regular, verified snapshots."),
    BACKUP_EVERY("TIME", "6h", "Time between them, such as 30m or 1d."),
    BACKUP_KEEP("N", "28", "How many of them are kept."),
    LOG_LEVEL("error|warn|info|debug", "info", "Lowest level of log lines on standard error."),
    LOG_FORMAT("text|json", "text", "Format of log lines: text, or one JSON object per line."),
    FEATURE_FLAGS("FILE", "none", "File with the rollout states of features, which `unibus flags` shows."),
    CONFIG("FILE", "none", "Properties file with any of these options as keys, such as http=127.0.0.1:8420.");

    private final String valueForm;
    private final String defaultValue;
    private final String description;

    NodeOption(String valueForm, String defaultValue, String description) {
        this.valueForm = valueForm;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the key in the configuration file, such as {@code data-dir}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the flag on the command line, such as {@code --data-dir}. */
    public String flag() {
        return "--" + key();
    }

    /** Returns the environment variable, such as {@code UNIBUS_DATA_DIR}. */
    public String variable() {
        return "UNIBUS_" + name();
    }

    /** Returns the placeholder of the value in help texts; empty for a switch. */
    public String valueForm() {
        return valueForm;
    }

    boolean isPath() {
        return valueForm.equals("DIR") || valueForm.equals("FILE");
    }

    /** Returns the choice that a text names in any case, or else the text. */
    String spell(String text) {
        return valueForm.contains("|")
                ? Stream.of(valueForm.split("\\|", -1))
                        .filter(text::equalsIgnoreCase)
                        .findAny()
                        .orElse(text)
                : text;
    }

    public boolean isSwitch() {
        return valueForm.isEmpty();
    }

    /**
     * Returns the default as text for help texts: a value, or a description where there is none or it depends on the
     * host.
     */
    public String defaultValue() {
        return defaultValue;
    }

    public String description() {
        return description;
    }

    static Optional<NodeOption> ofKey(String key) {
        for (NodeOption option : values()) {
            if (option.key().equals(key)) {
                return Optional.of(option);
            }
        }
        return Optional.empty();
    }

    static Optional<NodeOption> ofVariable(String variable) {
        for (NodeOption option : values()) {
            if (option.variable().equals(variable)) {
                return Optional.of(option);
            }
        }
        return Optional.empty();
    }
}
