package io.unibus.cli.peer;

import io.unibus.cli.options.UserReference;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainMember;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A member of a room named by endpoint or, in an encrypted room, by the name that an owner has signed. A node is not
 * asked for names, since it could name the wrong member.
 */
public record MemberReference(String text) {
    /**
     * Returns the endpoint that is meant.
     *
     * @param verified returns the members that the room's chain proves
     * @throws FatalException when no member has the name, or several have it
     */
    public Endpoint in(Supplier<Collection<ChainMember>> verified) {
        if (UserReference.isKey(text)) {
            return Endpoint.parse(text);
        }
        List<Endpoint> named = verified.get().stream()
                .filter(member ->
                        member.name().filter(name -> name.value().equals(text)).isPresent())
                .map(ChainMember::endpoint)
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        throw new FatalException(
                ExitCode.UNEXPECTED,
                named.isEmpty()
                        ? "no member of the room has the signed name " + text + "; `unibus room verify` shows those of"
                                + " an encrypted room. Otherwise name the member by its endpoint, U..."
                        : "several members have the name " + text + ": name one by its endpoint, "
                                + named.stream().map(Endpoint::nkey).collect(Collectors.joining(" or ")));
    }
}
