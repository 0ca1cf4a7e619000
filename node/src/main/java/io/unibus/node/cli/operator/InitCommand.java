package io.unibus.node.cli.operator;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus init}: writes the configuration of one host, and prints the commands for the others. */
@Command(
        name = "init",
        description =
                "Write the configuration of this host's node and, with --cluster, the secret that the hosts share."
                        + " Then print the next commands, for this host and the others. The node uses TLS and"
                        + " admits only authenticated users.",
        footer = {
            "",
            "Examples:",
            "  unibus init --host 10.0.0.1",
            "  unibus init --host 10.0.0.1 --cluster 10.0.0.1,10.0.0.2,10.0.0.3"
        })
public final class InitCommand extends BaseCommand {
    /** The user and group of the package's service. */
    private static final String SERVICE = "unibus";

    private static final int HTTP_PORT = 8420;
    private static final int NATS_PORT = 4222;
    private static final int CLUSTER_PORT = 6222;
    private static final int MAX_CONNECT_MILLIS = 1_000;

    @Option(
            names = "--host",
            required = true,
            paramLabel = "ADDRESS",
            description = "Address at which clients and the other hosts reach this host.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String host;

    @Option(
            names = "--cluster",
            split = ",",
            paramLabel = "ADDRESS",
            description = "All hosts of the cluster, three or five, in the same order on each. Default: a single node.")
    private List<String> cluster = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            converter = ArgumentConverters.ToAnyPath.class,
            description = "Directory to write to. Default: /etc/unibus.")
    private Path directory = Path.of("/etc/unibus");

    @Override
    public void run() {
        requireValidHosts();
        Path file = directory.resolve("node.properties").toAbsolutePath();
        Path key = directory.resolve("cluster.key").toAbsolutePath();
        requireNoSettings(file);
        requireReachable(host, addressesOf(host));
        try {
            boolean isNew = !Files.exists(directory);
            Files.createDirectories(directory);
            if (isNew) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
            Optional<GroupPrincipal> service = serviceGroup();
            boolean isFirst = cluster.isEmpty() || !Files.exists(key);
            if (!cluster.isEmpty()) {
                createOrRequireKey(key, service);
            }
            Files.writeString(file, properties(key)); // which holds no secret, and which the service reads
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            NodeConfigLoader.load(OptionValues.resolve(Map.of(NodeOption.CONFIG, file.toString()), Map.of()));
            out().println("written: " + file);
            printNextSteps(file, key, service.isPresent(), isFirst);
        } catch (FileAlreadyExistsException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION, directory + " is a file, not a directory: name another with --dir", e);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the configuration cannot be written (" + e + "): run this as root, or name a directory with --dir",
                    e);
        }
    }

    private void requireValidHosts() {
        for (String address : cluster.isEmpty() ? List.of(host) : cluster) {
            if (!address.matches("[0-9A-Za-z.:_-]+") || address.matches("[^:]+:\\d+")) {
                throw usageError("an address is like 10.0.0.1 or bus1.example, without a port, not '" + address + "'");
            }
        }
        if (cluster.isEmpty()) {
            return;
        }
        if (cluster.stream().distinct().count() != cluster.size() || (cluster.size() != 3 && cluster.size() != 5)) {
            throw usageError(
                    "--cluster must list three or five different hosts: three survive the loss of one, five the loss of"
                            + " two");
        }
        if (!cluster.contains(host)) {
            throw usageError("--cluster must contain the address of --host: " + host);
        }
    }

    private static List<InetAddress> addressesOf(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of(); // the node tells, once it starts
        }
    }

    /** Refuses a name by which only this host reaches itself, as Debian enters its own into {@code /etc/hosts}. */
    static void requireReachable(String host, List<InetAddress> addresses) {
        boolean isMeant = host.equals("localhost") || host.contains(":") || host.matches("[0-9.]+");
        if (!isMeant && !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "on this host, " + host + " resolves to " + addresses.get(0).getHostAddress()
                            + ", which other hosts cannot reach: give this host's address in the network, or"
                            + " correct /etc/hosts");
        }
    }

    private CommandLine.ParameterException usageError(String text) {
        return new CommandLine.ParameterException(spec.commandLine(), text);
    }

    /** Refuses to overwrite a file with settings; one with only comments may be replaced. */
    private static void requireNoSettings(Path file) {
        try {
            if (Files.exists(file) && OptionValues.hasSettings(file)) {
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        file + " has settings already and was not changed: edit it, or move it away");
            }
        } catch (IOException e) {
            throw new FatalException(ExitCode.CONFIGURATION, file + " cannot be read: " + e, e);
        }
    }

    private Optional<GroupPrincipal> serviceGroup() throws IOException {
        try {
            return Optional.of(
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(SERVICE));
        } catch (UserPrincipalNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Creates the cluster key, on the first host only: the others need a copy, since another key is another cluster. */
    private void createOrRequireKey(Path key, Optional<GroupPrincipal> service) throws IOException {
        if (!Files.exists(key)) {
            if (!host.equals(cluster.get(0))) {
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        "the secret of the cluster is missing: copy it here first, for example with\n  "
                                + copyCommand(cluster.get(0), key));
            }
            requireNoOtherNode(key);
            ClusterKey.createNew(key, new SecureRandom());
            out().println("written: " + key + ", the secret of the cluster: anybody who has it can act as a node");
        }
        if (service.isPresent()) {
            shareWithService(key, service.get());
        }
        ClusterKey.loadExisting(key);
    }

    /** Refuses to create a secret for hosts that have one: the node of this host could not join them. */
    private void requireNoOtherNode(Path key) {
        for (String other : cluster.subList(1, cluster.size())) {
            try (Socket node = new Socket()) {
                node.connect(new InetSocketAddress(other, CLUSTER_PORT), MAX_CONNECT_MILLIS);
            } catch (IOException e) {
                continue; // nothing answers there
            }
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "a node runs on " + other
                            + " already: copy the secret of its cluster here first, for example with\n  "
                            + copyCommand(other, key));
        }
    }

    /** Lets the service read the key of root, in the one mode in which root itself accepts that. */
    static void shareWithService(Path key, GroupPrincipal service) throws IOException {
        Files.getFileAttributeView(key, PosixFileAttributeView.class).setGroup(service);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--r-----"));
    }

    private String properties(Path key) {
        StringBuilder text =
                new StringBuilder("# Written by `unibus init`; `unibus node --help` describes each option.\n");
        text.append("http=").append(new HostPort(host, HTTP_PORT)).append('\n');
        text.append("nats=").append(new HostPort(host, NATS_PORT)).append('\n');
        text.append("bus-auth=enforce\ntls=auto\n");
        text.append("user-max-rooms=10000\nuser-max-history-bytes=4G\nuser-max-changes=6000\n");
        text.append("user-max-file-bytes=4G\n");
        if (!cluster.isEmpty()) {
            text.append("store=kv\n");
            text.append("cluster=").append(new HostPort(host, CLUSTER_PORT)).append('\n');
            text.append("routes=")
                    .append(cluster.stream()
                            .map(address -> new HostPort(address, CLUSTER_PORT).toString())
                            .collect(Collectors.joining(",")))
                    .append('\n');
            text.append("cluster-key=").append(key).append('\n');
        }
        return text.toString();
    }

    /** @param isFirst false if the secret was there already, so that the other hosts and an admin may exist too */
    private void printNextSteps(Path file, Path key, boolean isService, boolean isFirst) {
        String start = isService ? "systemctl enable --now unibus" : "unibus node --config " + file;
        String suffix = directory.equals(Path.of("/etc/unibus")) ? "" : " --dir " + file.getParent();
        out().println("\nStart this node:\n  " + start);
        if (!isFirst) {
            return;
        }
        if (!cluster.isEmpty()) {
            for (String other : cluster.subList(1, cluster.size())) {
                out().println("\nOn " + other + ":");
                out().println("  " + (isService ? "" : "mkdir -p " + file.getParent() + " && ")
                        + copyCommand(cluster.get(0), key));
                out().println("  unibus init --host " + other + " --cluster " + String.join(",", cluster) + suffix);
                out().println("  " + start);
            }
        }
        out().println("\nThen invite the first admin" + (cluster.isEmpty() ? "" : ", on any one host")
                + "; it prints the string for `unibus join`, on any machine:");
        out().println("  " + (isService ? "sudo -u unibus " : "") + "unibus invite --name admin --admin"
                + (isService ? " --data-dir /var/lib/unibus" : ""));
    }

    private static String copyCommand(String from, Path key) {
        return "scp root@" + (from.contains(":") ? "[" + from + "]" : from) + ":" + key + " " + key;
    }
}
