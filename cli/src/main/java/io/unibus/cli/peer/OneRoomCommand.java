package io.unibus.cli.peer;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine.Parameters;

/** A subcommand of {@code unibus room} about one room. */
abstract class OneRoomCommand extends RoomSubcommand {
    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        run(identity, client, withRooms(identity, client, rooms -> rooms.find(name)));
    }

    abstract void run(Identity identity, ControlPlaneClient client, RoomId room);

    /**
     * Runs a change that rekeys a room. Tells on standard error who else it has removed, and which revoked owners have got the
     * new key.
     *
     * @param named the members whose removal is no news
     */
    final <T> T rekeying(Rooms rooms, RoomId room, Set<Endpoint> named, Supplier<T> change) {
        Optional<VerifiedChain> before = rooms.verify(room);
        T result = change.get();
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        before.ifPresent(chain -> chain.state().members().values().stream()
                .filter(member -> chain.revoked().contains(member.endpoint()) && !named.contains(member.endpoint()))
                .forEach(member -> {
                    if (member.isOwner()) {
                        notices.onMemberRevoked(room, member);
                    } else {
                        notices.tell("removed " + member.endpoint() + ", who is revoked");
                    }
                }));
        return result;
    }
}
