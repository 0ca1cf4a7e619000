package io.unibus.client;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.LinkRefusal;
import io.unibus.protocol.chain.RoomLink;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The routes of a control plane in memory, without a transport. Implements only the rules of rooms that clients depend
 * on; encrypted rooms change only with valid links. Answers one request at a time.
 */
public final class FakeRoutes {
    private final Map<RoomId, FakeRoom> rooms = new ConcurrentHashMap<>();
    private final Set<RoomId> tombstones = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(String method, List<String> path, String query, Endpoint caller, byte[] body) {
        static Request of(String method, URI uri, Endpoint caller, byte[] body) {
            List<String> path = List.of(uri.getPath().substring(1).split("/", -1));
            return new Request(method, path, uri.getQuery() == null ? "" : uri.getQuery(), caller, body);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Answer(int status, String contentType, byte[] body, Optional<String> link) {
        public Answer(int status, String contentType, byte[] body) {
            this(status, contentType, body, Optional.empty());
        }

        static Answer json(int status, byte[] body) {
            return new Answer(status, "application/json", body);
        }

        static Answer object(int status, Consumer<JsonWriter> fields) {
            return json(status, JsonWriter.object(fields));
        }

        static Answer problem(int status, String code, Consumer<JsonWriter> more) {
            return new Answer(status, "application/problem+json; charset=utf-8", JsonWriter.object(json -> {
                json.field("type", "about:blank");
                json.field("title", "Refused");
                json.field("status", status);
                json.field("code", code);
                json.field("detail", "Detail of " + code + ".");
                json.field("a_field_of_a_newer_node", true);
                more.accept(json);
            }));
        }

        public static Answer problem(int status, String code) {
            return problem(status, code, json -> {});
        }
    }

    FakeRoom add(FakeRoom room) {
        tombstones.remove(room.id);
        rooms.put(room.id, room);
        return room;
    }

    FakeRoom room(RoomId id) {
        return Optional.ofNullable(rooms.get(id)).orElseThrow();
    }

    Answer answer(Request request) {
        if (request.path().equals(List.of("rooms"))) {
            return create(request);
        }
        if (request.path().size() == 3 && request.path().get(0).equals("members")) {
            return Answer.json(200, JsonWriter.array(roomsOf(request.caller()), MemberRoom::writeFields));
        }
        RoomId id = new RoomId(request.path().get(1));
        if (tombstones.contains(id)) {
            return Answer.problem(404, "room-deleted");
        }
        FakeRoom room = rooms.get(id);
        if (room == null || room.member(request.caller()).isEmpty()) {
            return Answer.problem(404, "room-not-found");
        }
        if (request.method().equals("DELETE") && request.path().size() == 2) {
            rooms.remove(room.id);
            tombstones.add(room.id);
            return new Answer(204, "text/plain", new byte[0]);
        }
        return answer(room, request);
    }

    private List<MemberRoom> roomsOf(Endpoint caller) {
        return rooms.values().stream()
                .flatMap(room -> room.member(caller).stream()
                        .map(member -> new MemberRoom(
                                room.id,
                                room.subject,
                                room.epoch(),
                                room.view().policy(),
                                member.role(),
                                member.joinedAt(),
                                room.head().map(ChainHead::number).orElse(0L),
                                room.members().stream().filter(Member::revoked).count())))
                .toList();
    }

    private Answer create(Request request) {
        CreateRoomRequest create = CreateRoomRequest.fromJson(JsonObject.parse(request.body()));
        if (!create.policy().encrypted()) {
            return create(FakeRoom.unencrypted(create, request.caller()));
        }
        RoomLink link = create.link().map(RoomLink::parse).orElseThrow();
        return ChainRules.create(link) instanceof LinkOutcome.Accepted accepted
                        && mismatch(accepted, request.caller(), Set.of(request.caller()), create.keys())
                                .isEmpty()
                ? create(FakeRoom.encrypted(accepted.state(), create.keys()))
                : Answer.problem(422, "link-does-not-match");
    }

    private Answer create(FakeRoom room) {
        if (rooms.values().stream().anyMatch(other -> other.subject.equals(room.subject))) {
            return Answer.problem(409, "subject-taken");
        }
        rooms.put(room.id, room);
        return Answer.object(201, room.shownView()::writeFields);
    }

    private static Answer answer(FakeRoom room, Request request) {
        String what = request.path().size() == 2 ? "" : request.path().get(2);
        return switch (request.method() + " " + what) {
            case "GET " -> Answer.object(200, room.shownView()::writeFields);
            case "GET members" -> Answer.json(200, JsonWriter.array(room.shownMembers(), Member::writeFields));
            case "GET keys" -> key(room, request);
            case "GET links" -> Answer.object(200, room.shownLinks(number(request, "from"))::writeFields);
            case "POST members" ->
                invite(room, request.caller(), InviteRequest.fromJson(JsonObject.parse(request.body())));
            case "POST rekey" -> rekey(room, request.caller(), RekeyRequest.fromJson(JsonObject.parse(request.body())));
            case "DELETE members" -> delete(room, request);
            default -> Answer.problem(404, "no-such-route");
        };
    }

    private static long number(Request request, String name) {
        return Long.parseLong(request.query().substring(name.length() + 1));
    }

    private static Answer key(FakeRoom room, Request request) {
        Epoch epoch = request.query().isEmpty() ? room.epoch() : new Epoch(number(request, "epoch"));
        return room.key(epoch, request.caller())
                .map(value -> new RoomKey(room.id, epoch, request.caller(), value))
                .map(key -> Answer.object(200, key::writeFields))
                .orElseGet(() -> Answer.problem(404, "key-not-found"));
    }

    private static Answer invite(FakeRoom room, Endpoint caller, InviteRequest request) {
        Endpoint invited = request.endpoint();
        if (room.member(invited).isPresent()) {
            return Answer.problem(409, "member-exists");
        }
        if (!request.epoch().equals(room.epoch())) {
            return epochConflict(room);
        }
        if (room.view().policy().encrypted()) {
            Set<Endpoint> members = endpoints(room);
            members.add(invited);
            Map<Endpoint, SealedKey> keys = Map.of(invited, request.sealedKey().orElseThrow());
            Optional<Answer> refused = refused(room, caller, request.link(), members, keys);
            if (refused.isPresent()) {
                return refused.get();
            }
        } else {
            room.put(invited, request.role());
        }
        return Answer.object(201, room.member(invited).orElseThrow()::writeFields);
    }

    private static Answer rekey(FakeRoom room, Endpoint caller, RekeyRequest request) {
        if (room.member(caller).orElseThrow().role() != MemberRole.OWNER) {
            return Answer.problem(403, "owner-only");
        }
        if (!request.epoch().equals(room.epoch().next())) {
            return epochConflict(room);
        }
        Set<Endpoint> remaining = endpoints(room);
        remaining.removeAll(request.remove());
        Set<Endpoint> missing = new TreeSet<>(remaining);
        missing.removeAll(request.keys().keySet());
        Set<Endpoint> extra = new TreeSet<>(request.keys().keySet());
        extra.removeAll(remaining);
        if (!missing.isEmpty() || !extra.isEmpty()) {
            return Answer.problem(422, "keys-do-not-cover-members", json -> {
                json.strings("missing", missing.stream().map(Endpoint::nkey).toList());
                json.strings("extra", extra.stream().map(Endpoint::nkey).toList());
            });
        }
        return refused(room, caller, request.link(), remaining, request.keys())
                .orElseGet(() -> Answer.object(200, room.shownView()::writeFields));
    }

    private static Answer delete(FakeRoom room, Request request) {
        Endpoint endpoint = Endpoint.parse(request.path().get(3));
        if (room.member(endpoint).isEmpty()) {
            return Answer.problem(404, "member-not-found");
        }
        RemoveMemberRequest remove = request.body().length == 0
                ? RemoveMemberRequest.WITHOUT_LINK
                : RemoveMemberRequest.fromJson(JsonObject.parse(request.body()));
        if (room.head().isPresent()) {
            Set<Endpoint> remaining = endpoints(room);
            remaining.remove(endpoint);
            Optional<Answer> refused = refused(room, request.caller(), remove.link(), remaining, Map.of());
            if (refused.isPresent()) {
                return refused.get();
            }
        } else {
            room.leave(endpoint);
        }
        return new Answer(204, "text/plain", new byte[0]);
    }

    /** Adds a link to an encrypted room. Returns the refusal; empty when the link was accepted. */
    private static Optional<Answer> refused(
            FakeRoom room,
            Endpoint caller,
            Optional<EncodedLink> encoded,
            Set<Endpoint> members,
            Map<Endpoint, SealedKey> keys) {
        if (encoded.isEmpty()) {
            return Optional.of(Answer.problem(422, "link-does-not-match"));
        }
        LinkOutcome outcome = room.decide(RoomLink.parse(encoded.get()));
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            Optional<Answer> mismatch = mismatch(accepted, caller, members, keys);
            if (mismatch.isEmpty()) {
                room.add(accepted.state(), keys);
            }
            return mismatch;
        }
        boolean overtaken = !(outcome instanceof LinkOutcome.Refused refused)
                || refused.reason() == LinkRefusal.NUMBER_DOES_NOT_FOLLOW;
        return Optional.of(
                overtaken ? chainConflict(room.head().orElseThrow()) : Answer.problem(422, "link-does-not-match"));
    }

    private static Optional<Answer> mismatch(
            LinkOutcome.Accepted accepted, Endpoint caller, Set<Endpoint> members, Map<Endpoint, SealedKey> keys) {
        LinkContent link = accepted.state().link().content();
        boolean matches = link.author().equals(caller)
                && accepted.state().members().keySet().equals(members)
                && accepted.keyRecipients().equals(keys.keySet())
                && link.keysDigest().equals(ChainDigests.sealedKeys(link.epoch(), keys));
        return matches ? Optional.empty() : Optional.of(Answer.problem(422, "link-does-not-match"));
    }

    private static Set<Endpoint> endpoints(FakeRoom room) {
        return room.members().stream().map(Member::endpoint).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Answer chainConflict(ChainHead head) {
        return Answer.problem(
                409,
                "chain-conflict",
                json -> json.object("head", fields -> {
                    fields.field("number", head.number());
                    fields.field("hash", head.hash().hex());
                }));
    }

    private static Answer epochConflict(FakeRoom room) {
        return Answer.problem(
                409,
                "epoch-conflict",
                json -> json.field("current_epoch", room.epoch().number()));
    }
}
