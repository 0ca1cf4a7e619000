package io.unibus.client.internal.runtime;

import io.unibus.client.OutdatedLibraryException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Optional;

/**
 * A library of which a program may bring an older version. It is recognized by the newest method that is needed of it,
 * since a jar that was merged into another one has no version.
 */
public enum RequiredLibrary {
    BOUNCY_CASTLE(
            "BouncyCastle (bcprov) 1.70",
            "org.bouncycastle.crypto.Digest",
            "org.bouncycastle.math.ec.rfc8032.Ed25519",
            "validatePublicKeyFull"),
    JNATS("jnats 2.25.1", "io.nats.client.Nats", "io.nats.client.Options$Builder", "callbackExecutor");

    private final String oldest;
    private final String classOfAllVersions;
    private final String neededClass;
    private final String neededMethod;

    RequiredLibrary(String oldest, String classOfAllVersions, String neededClass, String neededMethod) {
        this.oldest = oldest;
        this.classOfAllVersions = classOfAllVersions;
        this.neededClass = neededClass;
        this.neededMethod = neededMethod;
    }

    /** Requires that all libraries are new enough, as {@link #require} does. */
    public static void requireAll() {
        BOUNCY_CASTLE.require();
        JNATS.require();
    }

    /**
     * Requires that the first version on the class path is new enough.
     *
     * @throws OutdatedLibraryException when it is not
     */
    public void require() {
        require(RequiredLibrary.class.getClassLoader());
    }

    public void require(ClassLoader loader) {
        Optional<String> jar = find(classOfAllVersions, loader).map(RequiredLibrary::jarOf);
        if (jar.isEmpty()) {
            throw new OutdatedLibraryException("unibus needs " + oldest + " or newer: add it to the class path");
        }
        boolean fits = find(neededClass, loader)
                .filter(type -> jarOf(type).equals(jar.get())) // or a later jar supplies what the first one lacks
                .filter(type -> Arrays.stream(type.getMethods())
                        .anyMatch(method -> method.getName().equals(neededMethod)))
                .isPresent();
        if (!fits) {
            throw new OutdatedLibraryException(jar.get() + " is too old: unibus needs " + oldest
                    + " or newer. Upgrade that jar, or exclude it from the dependency that brings it");
        }
    }

    private static Optional<Class<?>> find(String name, ClassLoader loader) {
        try {
            return Optional.of(Class.forName(name, false, loader));
        } catch (ClassNotFoundException | LinkageError | SecurityException e) { // the last for jars of two signers
            return Optional.empty();
        }
    }

    private static String jarOf(Class<?> type) {
        return Optional.ofNullable(type.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .map(URL::toString)
                .orElse("the library on the class path");
    }
}
