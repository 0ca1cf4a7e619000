package io.unibus.node.bus.login;

import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import java.util.Collection;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permissions of a connection: the subjects on which it may publish and subscribe.
 *
 * @param toJson the object {@code nats} of the user's JWT
 */
public record BusPermissions(String toJson) {
    /** The first fields of the claims. nats-server ignores limits in a JWT that comes from a callout. */
    private static final String BEGIN = "{\"type\":\"user\",\"version\":2,\"subs\":-1,\"data\":-1,\"payload\":-1,";

    /**
     * Returns all permissions in the account of the peers, except for the system subjects, which give information about
     * other clients, and for requests to JetStream: the server answers them from one queue with those of the nodes.
     */
    static BusPermissions everything() {
        return new BusPermissions(
                BEGIN + "\"pub\":{\"deny\":[\"$JS.API.>\",\"$SYS.>\"]},\"sub\":{\"deny\":[\"$SYS.>\"]}}");
    }

    /**
     * Returns the permissions of a member of rooms: publish and subscribe in them, send requests to their members,
     * receive hints, ask for further rooms, answer requests, and receive answers in its own inbox.
     *
     * <p>Neither list is ever empty, which nats-server takes for all subjects. {@code allow_responses} is not used: a
     * peer that sends a request could choose any subject for the answer, and the responder would be allowed to publish
     * there. For the same reason no request to the server itself is allowed, such as {@code $SYS.REQ.USER.INFO}: it would
     * answer to any subject.
     */
    public static BusPermissions of(Endpoint endpoint, Collection<GrantedRoom> rooms) {
        SubjectAllowlist publishable = allowlist(
                rooms,
                room -> Stream.of(room.published()).filter(subject -> room.mayPublish()),
                BusSubjects.ALL_INBOXES,
                BusSubjects.grantRequests(endpoint));
        return new BusPermissions(BEGIN + "\"pub\":{\"allow\":" + list(publishable) + "},\"sub\":{\"allow\":"
                + list(subscribable(endpoint, rooms)) + "}}");
    }

    /** Returns the subjects that {@link #of} permits a member of rooms to subscribe to. */
    public static SubjectAllowlist subscribable(Endpoint endpoint, Collection<GrantedRoom> rooms) {
        return allowlist(
                rooms,
                room -> Stream.of(room.heard()),
                BusSubjects.hints(endpoint),
                BusSubjects.inbox(endpoint) + ".>");
    }

    private static SubjectAllowlist allowlist(
            Collection<GrantedRoom> rooms, Function<GrantedRoom, Stream<String>> subjects, String... others) {
        Stream<String> ofRooms =
                rooms.stream().flatMap(room -> Stream.concat(subjects.apply(room), Stream.of(room.requests())));
        return new SubjectAllowlist(Stream.concat(ofRooms, Stream.of(others)).collect(Collectors.toSet()));
    }

    /** Returns the subjects as a JSON array. Their form contains nothing that JSON would escape. */
    private static String list(SubjectAllowlist allowed) {
        return allowed.subjects().stream()
                .sorted()
                .map(subject -> '"' + subject + '"')
                .collect(Collectors.joining(",", "[", "]"));
    }
}
