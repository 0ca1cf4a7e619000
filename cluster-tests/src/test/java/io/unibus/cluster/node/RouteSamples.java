package io.unibus.cluster.node;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.cluster.Http;
import io.unibus.cluster.Randoms;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Headers;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes valid requests of an admin, for every route in the node's own description. The other requests need nothing that
 * one of them deletes or revokes.
 */
final class RouteSamples {
    private static final Pattern PATH = Pattern.compile("  (/\\S*):");
    private static final Pattern METHOD = Pattern.compile("    (get|put|post|delete|patch):");
    private static final String BODY = "      requestBody:";
    private static final RoomPolicy PLAIN = new RoomPolicy(false);
    private static final int GUESTS = 40;
    private static final String INVITATION = "5a".repeat(32);

    private final String host;
    private final Identity admin;
    private final List<String> routes = new ArrayList<>();
    private final List<RoomId> rooms;
    private final List<Endpoint> guests = new ArrayList<>();
    private final Map<String, List<String>> bodies;

    /** Creates the rooms that the requests are about. */
    RouteSamples(URI node, Identity admin, Random random) {
        this.host = node.getAuthority();
        this.admin = admin;
        ControlPlaneClient client = ControlPlaneClient.of(node, admin);
        Rooms creator = new Rooms(client, admin);
        RoomId sealed = creator.create(Optional.empty(), RoomPolicy.DEFAULT).roomId();
        HistoryPolicy history = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);
        rooms = List.of(
                sealed,
                creator.create(Optional.of(new Subject("team.news")), PLAIN).roomId(),
                creator.create(Optional.of(new Subject("team.past")), PLAIN.withHistory(history))
                        .roomId());
        for (int i = 0; i < GUESTS; i++) {
            guests.add(Identity.generate(Randoms.secure(random)).endpoint());
        }
        String link = client.links(sealed, 1).links().get(0).base64url();
        String key = client.key(sealed).sealedKey().base64url();
        bodies = bodies(sealed, link, key);
        read(Http.get(node, "/openapi.yaml").body());
    }

    /** Returns the JSON for each route that takes any; {@code GUEST} stands for an endpoint. */
    private Map<String, List<String>> bodies(RoomId sealed, String link, String key) {
        String keys = "\"keys\":{\"" + admin.endpoint() + "\":\"" + key + "\"}";
        String signed = ",\"link\":\"" + link + "\"}";
        Map<String, List<String>> all = new HashMap<>(Map.of(
                "POST /rooms",
                List.of(
                        "{\"room_id\":\"news\",\"subject\":\"team.more\",\"policy\":{\"encrypted\":false}}",
                        "{\"subject\":\"team.kept\",\"policy\":{\"encrypted\":false,\"history\":"
                                + "{\"max_age\":\"1h\",\"max_bytes\":1048576}}}",
                        "{\"room_id\":\"" + sealed + "\",\"subject\":\"team.sealed\"," + keys + signed),
                "POST /rooms/{room}/members",
                List.of(
                        "{\"endpoint\":\"GUEST\",\"epoch\":1}",
                        "{\"endpoint\":\"GUEST\",\"role\":\"member\",\"epoch\":1,\"sealed_key\":\"" + key + "\""
                                + signed),
                "DELETE /rooms/{room}/members/{endpoint}",
                List.of("", "{" + signed.substring(1)),
                "POST /rooms/{room}/rekey",
                List.of("{\"epoch\":2," + keys + ",\"remove\":[\"GUEST\"]" + signed),
                "POST /rooms/{room}/checkpoints",
                List.of("{}"),
                "POST /invitations",
                List.of("{\"id\":\"" + INVITATION + "\",\"room_id\":\"" + sealed
                        + "\",\"handle\":\"new\",\"uses\":2,\"expires_at\":\""
                        + Instant.now().plus(Duration.ofDays(1)) + "\"}"),
                "POST /invitations/{invitation}/redeem",
                List.of("{\"signature\":\"" + "A".repeat(86) + "==\"}"),
                "POST /users",
                List.of("{\"endpoint\":\"GUEST\",\"handle\":\"bob\",\"role\":\"member\"}"),
                "POST /users/{endpoint}/rename",
                List.of("{\"handle\":\"bob.b\"}")));
        all.put("PUT /rooms/{room}/files/{id}", List.of("{\"size\":2,\"chunks\":1,\"keep_ms\":60000}"));
        all.put("PUT /rooms/{room}/files/{id}/chunks/{chunk}", List.of("{}"));
        all.put("POST /rooms/{room}/files/{id}/complete", List.of("{\"descriptor\":\"AA==\"}"));
        all.put("POST /rooms/{room}/files/{id}/attach", List.of("{\"position\":1}"));
        return all;
    }

    private void read(String description) {
        String path = "";
        for (String line : description.lines().toList()) {
            Matcher asPath = PATH.matcher(line);
            Matcher asMethod = METHOD.matcher(line);
            if (asPath.matches()) {
                path = asPath.group(1);
            } else if (asMethod.matches()) {
                routes.add(asMethod.group(1).toUpperCase(Locale.ROOT) + " " + path);
            } else if (line.equals(BODY) && !bodies.containsKey(routes.get(routes.size() - 1))) {
                throw new AssertionError("add a body for " + routes.get(routes.size() - 1));
            }
        }
    }

    /** Returns the number of routes that requests are made for. */
    int routes() {
        return routes.size();
    }

    List<RoomId> rooms() {
        return rooms;
    }

    /** Returns a valid request, without a signature. */
    RequestText next(Random random) {
        String route = routes.get(random.nextInt(routes.size()));
        if (route.equals("GET /metrics") && random.nextInt(10) > 0) { // a hundred times the work of any other
            return next(random);
        }
        List<String> known = bodies.getOrDefault(route, List.of(""));
        String guest = guests.get(random.nextInt(guests.size())).nkey();
        String[] parts = route.split(" ", 2);
        boolean harmful = parts[0].equals("DELETE") || route.endsWith("/revoke");
        String room = route.equals("DELETE /rooms/{room}")
                ? "doomed"
                : rooms.get(random.nextInt(rooms.size())).value();
        String endpoint =
                harmful || random.nextBoolean() ? guest : admin.endpoint().nkey();
        String target = parts[1].replace("{room}", room)
                .replace("{endpoint}", endpoint)
                .replace("{invitation}", INVITATION)
                .replace("{checkpoint}", "1-" + "5a".repeat(32) + "-" + endpoint)
                .replace("{id}", "5a".repeat(16))
                .replace("{chunk}", "0")
                .replace("{file}", "main.js")
                .replace("{node}", "n1");
        return new RequestText(
                parts[0],
                target + (parts[0].equals("GET") && random.nextInt(3) == 0 ? "?limit=10&after=0&from=1" : ""),
                List.of("Host: " + host, Headers.ENDPOINT + ": " + admin.endpoint(), "Accept: */*"),
                known.get(random.nextInt(known.size())).replace("GUEST", guest));
    }
}
