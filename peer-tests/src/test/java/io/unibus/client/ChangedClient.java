package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberRights;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;

/** Changes what one running client believes of a member's rights, while it goes on naming the room's true links. */
public final class ChangedClient {
    private ChangedClient() {}

    public static void assume(BusRoom room, Endpoint member, MemberRights believed) {
        MemberRights parsed = Objects.requireNonNull(room.rights().entries().get(member));
        try {
            for (String name : List.of("words", "text")) {
                Field field = MemberRights.class.getDeclaredField(name);
                field.setAccessible(true);
                field.set(parsed, field.get(believed));
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the fields of the rights have changed", e);
        }
    }
}
