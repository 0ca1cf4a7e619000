package io.unibus.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * A peer's request to grant further rooms to one of its connections, published on {@link BusSubjects#grantRequests} as {@code
 * SERVER_ID CLIENT_ID ROOM,ROOM}. Only a connection that has named rooms at its login, with a {@link #loginToken}, needs one:
 * others get all rooms of their user.
 *
 * @param serverId the {@code server_id} of the connection's {@code INFO}
 * @param clientId its {@code client_id}
 */
public record GrantRequest(String serverId, long clientId, List<RoomId> rooms) {
    public static final int MAX_ROOMS = 500;

    /** More than the longest valid request takes. */
    private static final int MAX_BYTES = 1 << 16;

    private static final String TOKEN_PREFIX = "rooms:";

    /** Leaves space for the other fields of {@code CONNECT}, of which nats-server takes 4,096 bytes. */
    private static final int LONGEST_TOKEN = 3_400;

    /** @throws MalformedException when it names too many rooms */
    public GrantRequest {
        rooms = List.copyOf(rooms);
        if (rooms.size() > MAX_ROOMS) {
            throw malformed();
        }
    }

    /** Returns the {@code auth_token} of a login that wants only named rooms. It names as many of these as fit, from the first on. */
    public static String loginToken(Collection<RoomId> rooms) {
        StringJoiner token = new StringJoiner(",", TOKEN_PREFIX, "");
        for (RoomId room : rooms) {
            if (token.length() + room.value().length() >= LONGEST_TOKEN) {
                break;
            }
            token.add(room.value());
        }
        return token.toString();
    }

    /** Returns the rooms that an {@code auth_token} names; empty if it is no {@link #loginToken}. */
    public static Optional<List<RoomId>> roomsOfToken(String token) {
        try {
            return token.startsWith(TOKEN_PREFIX)
                    ? Optional.of(parseRooms(token.substring(TOKEN_PREFIX.length())))
                    : Optional.empty();
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** @throws MalformedException when the bytes have another form */
    public static GrantRequest parse(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw malformed();
        }
        String[] fields = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        if (fields.length != 3 || !fields[1].matches("[0-9]{1,18}")) {
            throw malformed();
        }
        return new GrantRequest(fields[0], Long.parseLong(fields[1]), parseRooms(fields[2]));
    }

    private static List<RoomId> parseRooms(String ids) {
        return ids.isEmpty()
                ? List.of()
                : Arrays.stream(ids.split(",", -1)).map(RoomId::new).toList();
    }

    private static MalformedException malformed() {
        return new MalformedException(
                "request", "a request for rooms is SERVER_ID CLIENT_ID ROOM,ROOM with at most " + MAX_ROOMS + " rooms");
    }

    public byte[] toBytes() {
        String ids = rooms.stream().map(RoomId::value).collect(Collectors.joining(","));
        return (serverId + ' ' + clientId + ' ' + ids).getBytes(StandardCharsets.US_ASCII);
    }
}
