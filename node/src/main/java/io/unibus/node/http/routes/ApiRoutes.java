package io.unibus.node.http.routes;

import io.unibus.node.cluster.NodeDirectory;
import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.InvitationControl;
import io.unibus.node.control.InvitationRedeemer;
import io.unibus.node.control.Joiner;
import io.unibus.node.health.StopVerdict;
import io.unibus.node.http.auth.CallerAuthenticator;
import io.unibus.node.http.auth.OperatorGate;
import io.unibus.node.http.bus.BusUpgrade;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.Route;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RenameUserRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.RedeemAnswer;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.RoomState;
import io.unibus.streams.file.NodeFiles;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.inject.Inject;

/**
 * The route table: the paths that this node answers, who may call them, and their handlers.
 *
 * <p>To add a route, add a line here. Use the method {@code user}. The decision is in {@code node.control.ControlPlane}, where
 * {@code audited} or {@code auditedAsAdmin} writes a change to the audit log. Request and answer are records in
 * {@code protocol}, and {@code client.ControlPlaneClient} gets a method. A list that can grow is answered in pages
 * ({@code ListAnswers}, from a {@code ListSource}), and named under <em>Lists</em> in {@code docs/reference/http-api.md}.
 * Describe the route, and who may call it, in {@code docs/openapi.yaml}. Two golden files in
 * the test resources of {@code node.http.routes} list it: {@code routes.txt}, and {@code enforced-routes.txt} with 19
 * lines for each route that needs a caller, in the order of {@code ApiRoutes}: copy those of a similar route and
 * correct them. {@code EnforcedRoutesIT#requestOf} changes only for a body or a new path parameter; so does
 * {@code RouteSamples} of {@code cluster-tests}. A new path parameter also needs a method of {@code RouteRequest}. Test
 * the decision in {@code ControlPlaneTest} and the answer in {@code NodeIT}, which compares it with
 * {@code openapi.yaml}; {@code AnswerFieldsIT} calls it once.
 */
public final class ApiRoutes {
    /** The path at which a request for WebSocket reaches the bus instead of its route's handler. */
    public static final String BUS = "/bus";

    /** Limits a page to what one answer holds: an invitation with all its uses has 21 KB. */
    private static final int MAX_INVITATIONS = 200;

    private final ControlPlane control;
    private final InvitationControl invitations;
    private final InvitationRedeemer redeemer;
    private final HistoryRoute histories;
    private final QueueRoutes queues;
    private final FileRoutes files;
    private final ListAnswers lists = new ListAnswers();
    private final CallerAuthenticator callers;
    private final OperatorGate operators;
    private final RecentRoutes recent;
    private final OverviewRoutes overview;
    private final NodeDirectory nodes;
    private final OperatorRoutes operations;

    @Inject
    public ApiRoutes(
            ControlPlane control,
            InvitationControl invitations,
            InvitationRedeemer redeemer,
            CallerAuthenticator callers,
            OperatorGate operators,
            RecentRoutes recent,
            NodeDirectory nodes,
            OverviewRoutes overview,
            NodeFiles files,
            OperatorRoutes operations) {
        this.nodes = nodes;
        this.overview = overview;
        this.control = control;
        this.recent = recent;
        this.invitations = invitations;
        this.redeemer = redeemer;
        this.histories = new HistoryRoute(control);
        this.queues = new QueueRoutes(control);
        this.files = new FileRoutes(control, files);
        this.callers = callers;
        this.operators = operators;
        this.operations = operations;
    }

    /** Returns the generation of the data behind the routes, without waiting. */
    public long generation() {
        return control.lastImport().generation();
    }

    public List<Route> table() {
        return List.of(
                user(
                        "POST",
                        "/rooms",
                        (caller, request) -> created(
                                control.createRoom(caller, CreateRoomRequest.fromJson(request.json())),
                                Room::writeFields,
                                room -> "/rooms/" + room.roomId())),
                user("GET", "/rooms", this::rooms),
                user(
                        "GET",
                        "/rooms/{room}",
                        (caller, request) ->
                                control.room(caller, request.room()).map(room -> overview.room(request, room))),
                user(
                        "DELETE",
                        "/rooms/{room}",
                        (caller, request) ->
                                control.deleteRoom(caller, request.room()).map(room -> HttpAnswer.noContent())),
                user("GET", "/rooms/{room}/members", this::members),
                user(
                        "POST",
                        "/rooms/{room}/members",
                        (caller, request) -> created(
                                control.invite(caller, request.room(), InviteRequest.fromJson(request.json())),
                                Member::writeFields,
                                member -> "/rooms/" + request.room() + "/members/" + member.endpoint())),
                user(
                        "DELETE",
                        "/rooms/{room}/members/{endpoint}",
                        (caller, request) -> control.removeMember(
                                        caller, request.room(), request.endpoint(), request.removeMember())
                                .map(room -> HttpAnswer.noContent())),
                user(
                        "POST",
                        "/rooms/{room}/rekey",
                        (caller, request) -> ok(
                                control.rekey(caller, request.room(), RekeyRequest.fromJson(request.json())),
                                Room::writeFields)),
                user(
                        "GET",
                        "/rooms/{room}/links",
                        (caller, request) ->
                                ok(control.links(caller, request.room(), request.from()), RoomLinks::writeFields)),
                streamRead("/rooms/{room}/history", histories::answer),
                streamRead("/rooms/{room}/checkpoints", queues::list),
                user("POST", "/rooms/{room}/checkpoints", queues::upload),
                streamRead("/rooms/{room}/checkpoints/{checkpoint}", queues::read),
                streamRead("/rooms/{room}/frames", queues::frames),
                streamRead("/rooms/{room}/files", files::list),
                user("PUT", "/rooms/{room}/files/{id}", files::reserve),
                streamRead("/rooms/{room}/files/{id}", files::status),
                user("DELETE", "/rooms/{room}/files/{id}", files::delete),
                user("PUT", "/rooms/{room}/files/{id}/chunks/{chunk}", files::write),
                streamRead("/rooms/{room}/files/{id}/chunks/{chunk}", files::read),
                user("POST", "/rooms/{room}/files/{id}/complete", files::complete),
                user("POST", "/rooms/{room}/files/{id}/attach", files::attach),
                user(
                        "GET",
                        "/rooms/{room}/keys/{endpoint}",
                        (caller, request) -> ok(
                                control.key(caller, request.room(), request.endpoint(), request.epoch()),
                                RoomKey::writeFields)),
                user("GET", "/members/{endpoint}/rooms", this::roomsOf),
                user(
                        "GET",
                        "/nodes",
                        (caller, request) -> Outcome.done(HttpAnswer.json(200, nodes.nodes()::writeFields))),
                user(
                        "DELETE",
                        "/nodes/{node}",
                        (caller, request) -> control.removeNode(caller, request.node(), nodes::remove)
                                .map(name -> HttpAnswer.noContent())),
                user("GET", "/users", this::users),
                user(
                        "GET",
                        "/users/{endpoint}",
                        (caller, request) -> ok(control.user(caller, request.endpoint()), User::writeFields)),
                user(
                        "POST",
                        "/users",
                        (caller, request) -> created(
                                control.addUser(caller, AddUserRequest.fromJson(request.json())),
                                User::writeFields,
                                added -> "/users/" + added.endpoint())),
                user(
                        "POST",
                        "/users/{endpoint}/rename",
                        (caller, request) -> ok(
                                control.renameUser(
                                        caller, request.endpoint(), RenameUserRequest.fromJson(request.json())),
                                User::writeFields)),
                user(
                        "POST",
                        "/users/{endpoint}/revoke",
                        (caller, request) -> ok(control.revokeUser(caller, request.endpoint()), User::writeFields)),
                new Route("GET", BUS, Route.Access.ANYONE, Route.Execution.IO, request -> BusUpgrade.required()),
                user("GET", "/invitations", this::invitations),
                user(
                        "POST",
                        "/invitations",
                        (caller, request) -> created(
                                invitations.register(caller, InvitationTerms.fromJson(request.json())),
                                RegisteredInvitation::writeFields,
                                added -> "/invitations/" + added.id())),
                user(
                        "GET",
                        "/invitations/{invitation}",
                        (caller, request) ->
                                ok(invitations.find(caller, request.invitation()), RegisteredInvitation::writeFields)),
                user("POST", "/invitations/{invitation}/revoke", endInvitation(InvitationStatus.REVOKED)),
                user("POST", "/invitations/{invitation}/void", endInvitation(InvitationStatus.VOID)),
                new Route("POST", "/invitations/{invitation}/redeem", Route.Access.JOINER, this::redeem),
                new Route("GET", "/livez", Route.Access.ANYONE, Route.Execution.IO, operations::livez),
                new Route("GET", "/readyz", Route.Access.ANYONE, operations::readyz),
                new Route("GET", "/openapi.yaml", Route.Access.ANYONE, operations::openApi),
                operator("/console/activity", recent::activity),
                operator("/console/audit", recent::audit),
                operator("/peers", overview::peers),
                operator("/overview/rooms", overview::rooms),
                operator("/overview/users", overview::users),
                operator(
                        "/nodes/{node}/safe-to-stop",
                        request -> answer(ok(operations.safeToStop(request), StopVerdict::writeFields))),
                new Route("GET", "/status", Route.Access.LOOPBACK_OR_OPERATOR, request -> {
                    boolean withNames = operators.admitToStatus(request);
                    return operations.status(nodes.nodes(), withNames);
                }),
                new Route("GET", "/metrics", Route.Access.LOOPBACK_OR_OPERATOR, request -> {
                    operators.admitToMetrics(request);
                    return operations.metrics(request);
                }),
                new Route(
                        "GET",
                        "/console/page/{file}",
                        Route.Access.ANYONE,
                        request -> ConsoleFiles.file(request.file())),
                new Route("GET", "/", Route.Access.ANYONE, request -> ConsoleFiles.signpost()));
    }

    private Outcome<HttpAnswer> rooms(AdmittedCaller caller, RouteRequest request) {
        return lists.answer(
                request,
                new ListSource<RoomId, Room>(
                        OverviewRoutes.keepingUsage(request, "/rooms"),
                        RoomId::new,
                        Room::roomId,
                        overview.withUsage(request, Room::roomId, Room::writeFields),
                        ListAnswers.MAX_ENTRIES,
                        page -> control.rooms(caller, page)));
    }

    /** Answers with the members of a room. The whole list is one batch, and so of one revision of the room. */
    private Outcome<HttpAnswer> members(AdmittedCaller caller, RouteRequest request) {
        RoomId room = request.room();
        return lists.answer(
                request,
                new ListSource<Endpoint, Member>(
                        "/rooms/" + room + "/members",
                        Endpoint::parse,
                        Member::endpoint,
                        Member::writeFields,
                        RoomState.MAX_MEMBERS,
                        page -> control.members(caller, room, page)));
    }

    private Outcome<HttpAnswer> roomsOf(AdmittedCaller caller, RouteRequest request) {
        Endpoint member = request.endpoint();
        Optional<Set<RoomId>> named = request.rooms();
        String filter = request.query("rooms").map(ids -> "?rooms=" + ids).orElse("");
        return lists.answer(
                request,
                new ListSource<RoomId, MemberRoom>(
                        OverviewRoutes.keepingUsage(request, "/members/" + member + "/rooms" + filter),
                        RoomId::new,
                        MemberRoom::roomId,
                        overview.withUsage(request, MemberRoom::roomId, MemberRoom::writeFields),
                        ListAnswers.MAX_ENTRIES,
                        page -> named.isEmpty()
                                ? control.roomsOf(caller, member, page)
                                : control.roomsOf(caller, member, named.get(), page)));
    }

    private Outcome<HttpAnswer> users(AdmittedCaller caller, RouteRequest request) {
        return lists.answer(
                request,
                new ListSource<Endpoint, User>(
                        "/users",
                        Endpoint::parse,
                        User::endpoint,
                        User::writeFields,
                        ListAnswers.MAX_ENTRIES,
                        page -> control.users(caller, page)));
    }

    private Outcome<HttpAnswer> invitations(AdmittedCaller caller, RouteRequest request) {
        return lists.answer(
                request,
                new ListSource<InvitationId, RegisteredInvitation>(
                        "/invitations",
                        InvitationId::new,
                        RegisteredInvitation::id,
                        RegisteredInvitation::writeFields,
                        MAX_INVITATIONS,
                        MAX_INVITATIONS,
                        page -> invitations.list(caller, page)));
    }

    private Route.UserHandler endInvitation(InvitationStatus status) {
        return (caller, request) ->
                ok(invitations.end(caller, request.invitation(), status), RegisteredInvitation::writeFields);
    }

    private HttpAnswer redeem(RouteRequest request) {
        Joiner joiner = callers.identifyJoiner(request);
        return answer(ok(
                redeemer.redeem(joiner, request.invitation(), InvitationProof.fromJson(request.json())),
                RedeemAnswer::writeFields));
    }

    private Route user(String method, String template, Route.UserHandler handler) {
        return new Route(
                method,
                template,
                Route.Access.USER,
                request -> answer(handler.answer(callers.identify(request), request)));
    }

    /** Returns a route on which members read streams. On slow links, that takes longer than a permission is valid. */
    private Route streamRead(String template, Route.UserHandler handler) {
        return user("GET", template, (caller, request) -> {
            HttpAnswer read = answer(handler.answer(caller, request));
            return read.status() == 503
                    ? Outcome.done(read)
                    : control.renewPermission(caller, request.room()).map(read::withPermission);
        });
    }

    private Route operator(String template, Route.Handler handler) {
        return new Route("GET", template, Route.Access.OPERATOR, request -> {
            operators.requireOperator(request);
            return handler.answer(request);
        });
    }

    private static <T> Outcome<HttpAnswer> ok(Outcome<T> outcome, BiConsumer<T, JsonWriter> fields) {
        return outcome.map(value -> HttpAnswer.json(200, json -> fields.accept(value, json)));
    }

    /**
     * Returns a 201 answer, or the problem of a refusal.
     *
     * @param path returns the path of the created object
     */
    private static <T> Outcome<HttpAnswer> created(
            Outcome<T> outcome, BiConsumer<T, JsonWriter> fields, Function<T, String> path) {
        return outcome.map(value ->
                HttpAnswer.json(201, json -> fields.accept(value, json)).withHeader("Location", path.apply(value)));
    }

    private static HttpAnswer answer(Outcome<HttpAnswer> outcome) {
        if (outcome instanceof Outcome.Refused<HttpAnswer> refused) {
            return ProblemMapper.of(refused.rejection()).answer();
        }
        return ((Outcome.Done<HttpAnswer>) outcome).value();
    }
}
