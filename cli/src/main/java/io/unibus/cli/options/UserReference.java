package io.unibus.cli.options;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A user named by endpoint or by handle. */
public final class UserReference {
    /** Matches text that is meant as a key, even a mistyped one or a private seed: it is never looked up as a handle. */
    private static final Pattern KEY = Pattern.compile("S?U[A-Z2-7]{54,}", Pattern.CASE_INSENSITIVE);

    private final Function<HandleSearch, Endpoint> search;

    /** Finds the users who have a handle, regardless of its case. */
    public interface HandleSearch {
        List<User> usersNamed(Handle handle);
    }

    private UserReference(Function<HandleSearch, Endpoint> search) {
        this.search = search;
    }

    /** @throws io.unibus.protocol.MalformedException when the text is neither an endpoint nor a handle */
    static UserReference parse(String text) {
        if (isKey(text)) {
            Endpoint endpoint = Endpoint.parse(text);
            return new UserReference(store -> endpoint);
        }
        Handle handle = new Handle(text);
        return new UserReference(store -> find(store, handle));
    }

    public static boolean isKey(String text) {
        return KEY.matcher(text.strip()).matches();
    }

    /** @throws FatalException when no user has the handle, or several have it */
    public Endpoint among(HandleSearch users) {
        return search.apply(users);
    }

    private static Endpoint find(HandleSearch store, Handle handle) {
        List<User> users = store.usersNamed(handle);
        if (users.size() == 1) {
            return users.get(0).endpoint();
        }
        throw new FatalException(
                ExitCode.UNEXPECTED,
                users.isEmpty()
                        ? "no user has the handle " + handle + " (user-not-found); `unibus user list` shows all"
                        : "several users have the handle " + handle + ": name one by its endpoint, "
                                + users.stream()
                                        .map(user -> user.endpoint().nkey())
                                        .collect(Collectors.joining(" or ")));
    }
}
