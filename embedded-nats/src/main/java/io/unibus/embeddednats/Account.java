package io.unibus.embeddednats;

import java.util.List;

/**
 * An account of the server, for programs written against 0.0.
 *
 * @deprecated use {@link NatsAccount}
 */
@Deprecated(since = "0.2.0")
public record Account(String name, boolean jetStream, List<User> users) {
    public Account {
        users = List.copyOf(users);
        convert(name, jetStream, users); // validates
    }

    NatsAccount toNatsAccount() {
        return convert(name, jetStream, users);
    }

    private static NatsAccount convert(String name, boolean jetStream, List<User> users) {
        return new NatsAccount(
                name, jetStream, users.stream().map(Account::convert).toList());
    }

    private static NatsUser convert(User user) {
        return user instanceof User.Nkey nkey ? nkey.toNatsUser() : ((User.Password) user).toNatsUser();
    }
}
