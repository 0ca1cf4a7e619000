package io.unibus.client.internal.token;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the certificate that an invitation pins: the highest of a chain, since it outlasts the renewals below it. */
final class AuthorityChoice {
    private AuthorityChoice() {}

    /**
     * Returns the highest candidate that a server's chain holds or leads to.
     *
     * @param sent begins with the server's own certificate; if it is empty, the candidates must have a single top
     */
    static Optional<X509Certificate> highest(List<X509Certificate> candidates, List<X509Certificate> sent) {
        if (sent.isEmpty()) {
            return onlyTop(candidates);
        }
        List<X509Certificate> known =
                Stream.concat(sent.stream(), candidates.stream()).distinct().toList();
        List<X509Certificate> upwards = new ArrayList<>(List.of(sent.get(0)));
        for (int next = 0; next < upwards.size(); next++) {
            for (X509Certificate issuer : known) {
                if (!upwards.contains(issuer) && hasIssued(issuer, upwards.get(next))) {
                    upwards.add(issuer);
                }
            }
        }
        List<X509Certificate> given =
                upwards.stream().filter(candidates::contains).toList();
        // The nearest root wins over an older root that has cross-signed it.
        return given.stream()
                .filter(AuthorityChoice::isRoot)
                .findFirst()
                .or(() -> given.stream().reduce((lower, higher) -> higher));
    }

    private static Optional<X509Certificate> onlyTop(List<X509Certificate> candidates) {
        List<X509Certificate> tops = candidates.stream()
                .distinct()
                .filter(one -> isRoot(one) || candidates.stream().noneMatch(other -> hasIssued(other, one)))
                .toList();
        return tops.size() == 1 ? Optional.of(tops.get(0)) : Optional.empty();
    }

    static boolean isRoot(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
