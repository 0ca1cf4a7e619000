package io.unibus.node.tls;

import io.unibus.cli.program.FatalException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a new certificate in the operator's files. Ignores contents that cannot be used, since the two files are
 * written one after the other. For one thread, except {@link #problem}.
 */
final class CertificateRenewal {
    private static final Logger log = LoggerFactory.getLogger(CertificateRenewal.class);

    private final CertificateFiles files;
    private CertificateFiles.Contents inUse;
    /** The problem found by the last check; the files may just be being written. */
    private @Nullable String lastProblem;

    private volatile @Nullable String problem;

    CertificateRenewal(CertificateFiles files, CertificateFiles.Contents inUse) {
        this.files = files;
        this.inUse = inUse;
    }

    /**
     * Reads the files. Returns the new certificate and key once; empty when nothing changed. A problem that two checks
     * in a row find is logged once, and returned by {@link #problem} until it is solved.
     */
    Optional<TlsPair> check() {
        try {
            CertificateFiles.Contents found = files.read();
            Optional<TlsPair> next = found.isSame(inUse) ? Optional.empty() : Optional.of(files.check(found));
            inUse = found;
            lastProblem = null;
            problem = null;
            return next;
        } catch (FatalException e) {
            recordProblem(e.getMessage());
            return Optional.empty();
        }
    }

    private void recordProblem(String current) {
        if (current.equals(lastProblem) && !current.equals(problem)) {
            problem = current;
            log.warn("the new certificate cannot be used, so the current one stays: {}", current);
        }
        lastProblem = current;
    }

    /** Returns why the files cannot be used, and what to do; thread-safe. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }
}
