package io.unibus.client.internal.token;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MalformedException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The way of an inviter to its bus, from which that of joiners follows.
 *
 * @param urls those that it was given, at least one
 * @param trust empty for the authorities of the Java platform
 * @param authorities those of {@code trust}, if they are known
 */
public record InviterAddress(List<URI> urls, Optional<SSLContext> trust, List<X509Certificate> authorities) {
    /**
     * Returns the address for joiners.
     *
     * @param listed returns the URLs that the nodes report
     * @param publicUrls if any, they replace all others, and the own authority counts only if their server sends it
     * @param publicAuthorities if any, they replace the own ones
     * @throws MalformedException when the authority cannot be told
     */
    public BusAddress forJoiners(
            Supplier<List<URI>> listed, List<URI> publicUrls, List<X509Certificate> publicAuthorities) {
        BusAddress bare = new BusAddress(publicUrls.isEmpty() ? with(listed.get()) : publicUrls, Optional.empty());
        List<URI> all = bare.urls();
        if (!publicAuthorities.isEmpty()) {
            return new BusAddress(all, Optional.of(pinOf(publicAuthorities, sentBy(all))));
        }
        if (!bare.isTls() || trust.isEmpty()) {
            return bare;
        }
        if (!publicUrls.isEmpty()) {
            List<X509Certificate> sent = sentBy(all);
            List<X509Certificate> own = authorities.isEmpty() ? topOf(verified(urls)) : authorities;
            return new BusAddress(
                    all, own.stream().anyMatch(sent::contains) ? Optional.of(pinOf(own, sent)) : Optional.empty());
        }
        List<URI> ownFirst =
                Stream.concat(urls.stream(), all.stream()).distinct().toList();
        return new BusAddress(
                all,
                authorities.isEmpty() ? rootOf(verified(ownFirst)) : Optional.of(pinOf(authorities, sentBy(ownFirst))));
    }

    /**
     * Returns the own URLs with those of the other nodes. An inviter whose URL no node reports uses a proxy, and passes on only
     * that; one on the node's host passes on its own last. TLS is never given up.
     */
    private List<URI> with(List<URI> listed) {
        Stream<URI> all;
        if (urls.stream().allMatch(BusAddress::isLoopback)) {
            all = Stream.concat(urls.stream(), listed.stream()).sorted(Comparator.comparing(BusAddress::isLoopback));
        } else {
            all = listed.stream().anyMatch(urls::contains)
                    ? Stream.concat(urls.stream(), listed.stream())
                    : urls.stream();
        }
        List<URI> found = all.toList();
        List<URI> secure = found.stream().filter(BusAddress::isTls).toList();
        return secure.isEmpty() ? found : secure;
    }

    /** Returns the chain of the first server that is trusted; empty if none has TLS. */
    private List<X509Certificate> verified(List<URI> candidates) {
        List<URI> secure = candidates.stream().filter(BusAddress::isTls).toList();
        return secure.isEmpty()
                ? List.of()
                : ServerCertificates.first(secure, url -> ServerCertificates.verifiedOf(url, trust.orElseThrow()));
    }

    /** Returns the chain of the first server that answers; empty if none does, as a public name may not from within. */
    private static List<X509Certificate> sentBy(List<URI> candidates) {
        List<URI> secure = candidates.stream().filter(BusAddress::isTls).toList();
        try {
            return secure.isEmpty() ? List.of() : ServerCertificates.first(secure, ServerCertificates::sentBy);
        } catch (UnreachableException e) {
            return List.of();
        }
    }

    /** Returns the last certificate of a chain if it is a root that the platform does not know. */
    private static List<X509Certificate> topOf(List<X509Certificate> chain) {
        return chain.stream()
                .skip(Math.max(0, chain.size() - 1))
                .filter(AuthorityChoice::isRoot)
                .filter(top -> !ServerCertificates.isTrustedByPlatform(chain))
                .toList();
    }

    private static Optional<AuthorityPin> rootOf(List<X509Certificate> chain) {
        Optional<AuthorityPin> root = topOf(chain).stream().findFirst().map(AuthorityPin::ofSent);
        if (root.isEmpty() && !ServerCertificates.isTrustedByPlatform(chain)) {
            throw new MalformedException(
                    "invitation",
                    "joiners could not trust the node, whose authority Java does not know and the node does not send:"
                            + " name its certificate, as with --public-ca");
        }
        return root;
    }

    /** Returns the pin of the highest authority that a chain holds or leads to, and warns if that is no root. */
    private static AuthorityPin pinOf(List<X509Certificate> candidates, List<X509Certificate> sent) {
        X509Certificate authority = AuthorityChoice.highest(candidates, sent)
                .orElseThrow(() -> new MalformedException(
                        "invitation",
                        sent.isEmpty()
                                ? "it can pin only one of " + candidates.size() + " authorities: name that one alone"
                                : "the server at its URL has no certificate of the named authority, but one of "
                                        + sent.get(sent.size() - 1).getIssuerX500Principal()
                                        + ": name that authority"));
        if (!AuthorityChoice.isRoot(authority)) {
            ClientLog.warn(
                    "the invitation pins {0}, which is no root certificate, so joiners are locked out when it is"
                            + " replaced: pass the root certificate, as with --public-ca",
                    authority.getSubjectX500Principal());
        }
        return sent.contains(authority) ? AuthorityPin.ofSent(authority) : AuthorityPin.whole(authority);
    }
}
