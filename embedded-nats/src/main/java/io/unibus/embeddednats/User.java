package io.unibus.embeddednats;

/**
 * A user of an {@link Account}, for programs written against 0.0.
 *
 * @deprecated use {@link NatsUser}
 */
@Deprecated(since = "0.2.0")
public sealed interface User {
    /** Returns a user that proves that it has the private part of this NKey. */
    static User nkey(String publicKey) {
        return new Nkey(publicKey);
    }

    /** Returns a user with a password. */
    static User password(String name, Secret password) {
        return new Password(name, password);
    }

    /** A user who logs in with an NKey. */
    record Nkey(String publicKey) implements User {
        public Nkey {
            NatsUser.nkey(publicKey); // validates
        }

        NatsUser.Nkey toNatsUser() {
            return new NatsUser.Nkey(publicKey);
        }
    }

    /** A user who logs in with a password. */
    record Password(String name, Secret password) implements User {
        public Password {
            NatsUser.password(name, password); // validates
        }

        NatsUser.Password toNatsUser() {
            return new NatsUser.Password(name, password);
        }
    }
}
