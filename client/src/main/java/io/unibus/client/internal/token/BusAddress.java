package io.unibus.client.internal.token;

import io.unibus.protocol.MalformedException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The way of a joiner to a bus.
 *
 * @param urls at least one, all of one scheme
 * @param pin empty without TLS, and for the authorities of the joiner's platform
 */
public record BusAddress(List<URI> urls, Optional<AuthorityPin> pin) {
    private static final Pattern FORM = Pattern.compile("https?://[^@?#,']+");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[(::|(0:){7})1]");

    /** @throws MalformedException when a URL is not that of a node, or the schemes or the pin do not fit together */
    public BusAddress {
        urls = urls.stream().map(BusAddress::ofNode).distinct().toList();
        if (urls.stream().map(URI::getScheme).distinct().count() != 1) {
            throw new MalformedException("url", "an invitation needs URLs that are all https: or all http:");
        }
        if (pin.isPresent() && !isTls(urls.get(0))) {
            throw new MalformedException(
                    "url", "an authority is of no use for " + urls.get(0) + ": give an https: URL");
        }
    }

    private static URI ofNode(URI url) {
        if (url.getHost() == null || !FORM.matcher(url.toString()).matches()) {
            throw new MalformedException("url", "a node's URL is like https://bus.example:8420");
        }
        return URI.create(url.toString().replaceFirst("/$", ""));
    }

    /**
     * Returns whether this address has one of some nodes' URLs, and the server there proves by TLS to be that node. The pin
     * plays no part.
     *
     * @param trust the authorities of those nodes; empty for those of the platform
     * @throws io.unibus.client.UntrustedNodeException when servers answer at such URLs, but none gives that proof
     * @throws io.unibus.client.UnreachableException when none answers
     */
    public boolean leadsToAny(List<URI> nodes, Optional<SSLContext> trust) {
        List<URI> shared = urls.stream().filter(nodes::contains).toList();
        return isTls()
                && !shared.isEmpty()
                && !ServerCertificates.first(shared, url -> ServerCertificates.verifiedOf(url, trust))
                        .isEmpty();
    }

    boolean isTls() {
        return isTls(urls.get(0));
    }

    static boolean isTls(URI url) {
        return "https".equals(url.getScheme());
    }

    /** Returns whether a URL leads to the host that uses it. Looks no name up. */
    public static boolean isLoopback(URI url) {
        return LOOPBACK.matcher(String.valueOf(url.getHost())).matches();
    }
}
