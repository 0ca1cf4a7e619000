package io.unibus.cli.options;

import io.unibus.cli.trust.PinnedTrust;
import io.unibus.cli.trust.TrustedCa;
import io.unibus.client.StatusClient;
import io.unibus.client.internal.token.BusAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The address of a node that a command sends HTTP requests to.
 *
 * @param url where the requests go
 * @param publicUrl the URL for other hosts, or the same as {@code url} if that is not known
 * @param trust verifies the node's certificate; empty for the authorities that Java trusts
 * @param others further nodes of the same cluster, for when that one is down
 * @param authorization adds the token of a node on this host to a client of {@code url}, if this user may read it
 */
public record NodeAddress(
        URI url,
        URI publicUrl,
        Optional<SSLContext> trust,
        List<URI> others,
        UnaryOperator<StatusClient> authorization) {
    public NodeAddress(URI url, URI publicUrl, Optional<SSLContext> trust, List<URI> others) {
        this(url, publicUrl, trust, others, UnaryOperator.identity());
    }

    NodeAddress(URI url, URI publicUrl, Optional<SSLContext> trust) {
        this(url, publicUrl, trust, List.of());
    }

    /** Returns {@link #url} and {@link #others}. */
    public List<URI> urls() {
        return Stream.concat(Stream.of(url), others.stream()).toList();
    }

    /** Returns a client that has no identity, and shows the node's token if it has one. */
    public StatusClient statusClient() {
        return authorization.apply(new StatusClient(url, Optional.empty(), trust));
    }

    /** Returns this address with the {@code Authorization} header that shows the node's token. */
    public NodeAddress authorizedBy(String header) {
        return new NodeAddress(url, publicUrl, trust, others, client -> client.authorizedBy(header));
    }

    /**
     * Returns the address for a peer: the main listener, if that is on loopback. A peer outlives restarts and passes its URL
     * on in invitations, whereas the port of the admin listener can change at each start.
     */
    NodeAddress forPeer() {
        return BusAddress.isLoopback(publicUrl) ? new NodeAddress(publicUrl, publicUrl, trust, others) : this;
    }

    /** @throws io.unibus.cli.program.FatalException when the authority cannot be read */
    static NodeAddress of(URI url, CaOption ca) {
        return new NodeAddress(url, url, ca.file().map(TrustedCa::contextOf));
    }

    /** Returns this address with the trust of {@code --ca}, if that is given. */
    NodeAddress trusting(CaOption ca) {
        return new NodeAddress(
                url, publicUrl, ca.file().map(TrustedCa::contextOf).or(() -> trust), others, authorization);
    }

    /** Returns the address of a node on this host, with the trust in exactly the certificates that have these fingerprints. */
    public static NodeAddress ofHost(String http, Optional<String> admin, List<String> fingerprints) {
        return new NodeAddress(URI.create(admin.orElse(http)), URI.create(http), ownTrust(fingerprints));
    }

    /** Returns the trust in exactly the certificates of a node on this host; empty when the node has no TLS. */
    public static Optional<SSLContext> ownTrust(List<String> fingerprints) {
        return fingerprints.isEmpty() ? Optional.empty() : Optional.of(PinnedTrust.contextOf(fingerprints));
    }
}
