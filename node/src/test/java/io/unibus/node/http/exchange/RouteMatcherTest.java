package io.unibus.node.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RouteMatcherTest {
    private final RouteMatcher table = new RouteMatcher(List.of(
            route("GET", "/rooms"),
            route("POST", "/rooms"),
            route("GET", "/rooms/{room}"),
            route("DELETE", "/rooms/{room}/members/{endpoint}"),
            route("GET", "/")));

    @Test
    void pathHasTheRoutesOfItsTemplate() {
        RouteMatcher.Match rooms = table.find("/rooms").orElseThrow();
        assertThat(rooms.template()).isEqualTo("/rooms");
        assertThat(rooms.byMethod()).containsOnlyKeys("GET", "POST");
        assertThat(rooms.parameters()).isEmpty();
        assertThat(table.find("/")).map(RouteMatcher.Match::template).contains("/");
    }

    @Test
    void parametersAreTakenFromThePath() {
        assertThat(table.find("/rooms/a.b")).map(RouteMatcher.Match::parameters).contains(Map.of("room", "a.b"));
        assertThat(table.find("/rooms/a/members/U1"))
                .map(RouteMatcher.Match::parameters)
                .contains(Map.of("room", "a", "endpoint", "U1"));
    }

    @Test
    void onlyParametersMayHaveEscapes() {
        assertThat(table.find("/rooms/id%3Aa+b"))
                .map(RouteMatcher.Match::parameters)
                .contains(Map.of("room", "id:a+b"));
        assertThat(table.find("/room%73")).isEmpty();
    }

    @Test
    void additionalOrMissingSlashMakesAnotherPath() {
        assertThat(List.of("", "rooms", "/rooms/", "//rooms", "/rooms//", "/rooms/a/", "/rooms/a/members/", "/Rooms"))
                .allSatisfy(path -> assertThat(table.find(path)).isEmpty());
    }

    private static Route route(String method, String template) {
        return new Route(method, template, Route.Access.ANYONE, request -> HttpAnswer.noContent());
    }
}
